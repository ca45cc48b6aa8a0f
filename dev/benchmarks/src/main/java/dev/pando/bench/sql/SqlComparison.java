package dev.pando.bench.sql;

import dev.pando.bench.load.Medians;
import dev.pando.bench.sql.Cluster.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Measures replicated SQLite. All clusters run at the same time and take turns under load, which spreads the host's
 * noise evenly. The script {@code dqlite} passes the part and a scratch directory, and describes the properties.
 */
public final class SqlComparison {
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final int TURN_SECONDS = Integer.getInteger("turn", 3);
    private static final int WARM_UP_SECONDS = Integer.getInteger("warmUp", 20);
    private static final Duration DELAY = Duration.ofMillis(Integer.getInteger("delayMs", 0));
    private static final List<String> SUBJECTS = list("subjects", "transactional,onStore,dqlite");
    private static final List<String> CALLERS = list("callers", "64,1");

    /** Queries read the inserted rows. The transfers' million rows come later, because they slow dqlite's snapshots. */
    private static final List<String> WORKLOADS =
            list("workloads", "insert,lease-query,linearizable-query,transfer,keyed-insert");

    private static final Set<String> ONLY_IN_PANDO = Set.of("linearizable-query", "keyed-insert");
    private static final int MANY_CALLERS = 64;

    /** The seconds of load after which the part {@code warm-up} measures. */
    private static final List<Integer> AGES = List.of(0, 10, 30, 75);

    private final Path scratch;
    private final Medians medians = new Medians();

    private SqlComparison(Path scratch) {
        this.scratch = scratch;
    }

    public static void main(String[] args) throws IOException {
        SqlComparison comparison = new SqlComparison(Path.of(args[1]));
        if (args[0].equals("warm-up")) {
            comparison.compareWarmUps();
        } else {
            comparison.compareRates();
        }
        comparison.medians.printAll(ROUNDS + " rounds, in calls per second. A ratio compares turns of one round.");
    }

    private static List<String> list(String property, String usual) {
        return List.of(System.getProperty(property, usual).split(",", -1));
    }

    private Subject subject(String name) {
        String classPath = System.getProperty("java.class.path");
        String releaseClassPath = System.getProperty("releaseClassPath");
        String flags = "@" + System.getProperty("flagsFile");
        return switch (name) {
            case "transactional", "onStore" -> pando(name, name, flags, "-cp", classPath);
            case "without-flags" -> pando(name, "transactional", "-cp", classPath);
            case "release" -> pando(name, "onStore", flags, "-cp", releaseClassPath);
            case "release-transactional" -> pando(name, "transactional", flags, "-cp", releaseClassPath);
            case "dqlite" -> new Subject(name, List.of(scratch.resolve("dqlite").toString()), /* isPando= */ false);
            default -> throw new IllegalArgumentException("There is no subject '" + name + "'.");
        };
    }

    private static Subject pando(String name, String mode, String... flags) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(flags));
        command.addAll(List.of("-Xmx512m", "-Dslf4j.internal.verbosity=ERROR", BankProcess.class.getName(), mode));
        return new Subject(name, command, /* isPando= */ true);
    }

    private void compareRates() throws IOException {
        List<Cluster> clusters = new ArrayList<>();
        for (String name : SUBJECTS) {
            clusters.add(new Cluster(subject(name), scratch, DELAY));
        }
        for (String workload : WORKLOADS) {
            List<Cluster> capable = clusters.stream()
                    .filter(cluster -> cluster.subject.isPando() || !ONLY_IN_PANDO.contains(workload))
                    .toList();
            for (String callers : CALLERS) {
                compare(capable, workload, Integer.parseInt(callers));
            }
        }
        for (Cluster cluster : clusters) {
            cluster.close();
        }
    }

    private void compare(List<Cluster> clusters, String workload, int callers) throws IOException {
        boolean isFirst = workload.equals(WORKLOADS.get(0)); // the later workloads share most of its code
        double warmUpSeconds = isFirst ? WARM_UP_SECONDS : WARM_UP_SECONDS / 4.0;
        for (Cluster cluster : clusters) {
            cluster.rate(workload, callers, cluster.subject.isPando() ? warmUpSeconds : 1);
        }
        for (int round = 0; round < ROUNDS; round++) {
            double[] rates = new double[clusters.size()];
            for (int turn = 0; turn < rates.length; turn++) {
                int position = (round + turn) % rates.length;
                rates[position] = clusters.get(position).rate(workload, callers, TURN_SECONDS);
            }
            report(workload + " x" + callers + ": ", clusters, rates);
        }
    }

    private void report(String row, List<Cluster> clusters, double[] rates) {
        for (int i = 0; i < rates.length; i++) {
            String name = clusters.get(i).subject.name();
            medians.add(row + name, rates[i]);
            for (int earlier = 0; earlier < i; earlier++) {
                medians.add(row + clusters.get(earlier).subject.name() + " / " + name, rates[earlier] / rates[i]);
            }
        }
    }

    private void compareWarmUps() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            for (String name : list("subjects", "transactional,without-flags")) {
                try (Cluster cluster = new Cluster(subject(name), scratch, DELAY)) {
                    measureWarmUp(cluster);
                }
            }
        }
    }

    private void measureWarmUp(Cluster cluster) throws IOException {
        double[] rates = new double[AGES.size()];
        int elapsedSeconds = 0;
        for (int i = 0; i < rates.length; i++) {
            cluster.rate("insert", MANY_CALLERS, AGES.get(i) - elapsedSeconds);
            rates[i] = cluster.rate("insert", MANY_CALLERS, 2 * TURN_SECONDS);
            elapsedSeconds = AGES.get(i) + 2 * TURN_SECONDS;
        }
        for (int i = 0; i < rates.length; i++) {
            String row = cluster.subject.name() + ": inserts after " + AGES.get(i) + " s";
            medians.add(row, rates[i]);
            medians.add(row + " / warm", rates[i] / rates[rates.length - 1]);
        }
    }
}
