package dev.pando.compare.etcd;

import dev.pando.compare.Probe;
import dev.pando.compare.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Measures etcd, and Pando on each JDK in {@code JAVA_HOMES}, in turn. A JVM speeds up as it runs, so throughput is
 * measured both in a cold window, at the start of the load, and in a later warm one.
 *
 * <p>Arguments: {@code http|clients DATA_DIR INSTALL_DIR}.
 */
public final class EtcdComparison {
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final int SECONDS = Integer.getInteger("seconds", 5);
    private static final int CONCURRENCY = Integer.getInteger("concurrency", 64);
    private static final int CLIENT_PASSES = Integer.getInteger("clientPasses", 2);
    private static final int HTTP_WARM_AFTER_SECONDS = 60;
    private static final int CLIENTS_WARM_AFTER_SECONDS = 20;

    private final List<Subject> subjects = new ArrayList<>(List.of(new EtcdSubject("etcd")));
    private final Report report = new Report();
    private final Path dir;
    private int failures;

    private interface Measurement {
        void run(Cluster cluster, Map<String, Double> results) throws Exception;
    }

    private EtcdComparison(Path dir) {
        this.dir = dir;
    }

    public static void main(String[] args) throws IOException {
        Runnable killChildren = () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(new Thread(killChildren));
        boolean isHttp = args[0].equals("http");
        List<String> recipes = isHttp ? List.of("--map=map") : List.of("--map=map", "--locks=locks");
        EtcdComparison comparison = new EtcdComparison(Path.of(args[1]));
        String[] javaHomes = Objects.requireNonNull(System.getenv("JAVA_HOMES")).split(":", -1);
        for (String javaHome : javaHomes) {
            comparison.subjects.add(PandoSubject.of(Report.CHECKOUT, args[2], javaHome, recipes));
        }
        if (!isHttp) {
            for (int pass = 1; pass <= CLIENT_PASSES; pass++) {
                comparison.measure("Client warm-up " + pass, (cluster, unused) -> warmClient(cluster));
            }
        }
        for (int round = 1; round <= ROUNDS; round++) {
            if (isHttp) {
                comparison.measure("Round " + round, EtcdComparison::http);
            } else {
                for (ClientLoad.Kind kind : ClientLoad.Kind.values()) {
                    comparison.measure("Round " + round, (cluster, results) -> clients(cluster, kind, results));
                }
            }
        }
        System.out.println("\n" + comparison.report.medians() + "Failed measurements: " + comparison.failures);
        System.exit(comparison.failures == 0 ? 0 : 1);
    }

    /** Runs a measurement on a new cluster of each system. One that fails contributes no results. */
    private void measure(String title, Measurement measurement) throws IOException {
        System.out.println(title);
        for (Subject subject : subjects) {
            Path data = Files.createTempDirectory(dir, subject.name());
            Map<String, Double> results = new LinkedHashMap<>();
            try (Cluster cluster = new Cluster(subject, data)) {
                measurement.run(cluster, results);
                cluster.checkLeader();
            } catch (Exception e) {
                failures++;
                System.out.println("  " + subject.name() + " FAILED after " + results + "; see " + data);
                e.printStackTrace(System.out);
                continue;
            }
            report.add(subject.name(), results);
            Scratch.delete(data);
        }
        Collections.rotate(subjects, 1); // so that no system always runs first
    }

    private static void http(Cluster cluster, Map<String, Double> results) throws Exception {
        results.put("launch to first write, ms", cluster.start());
        TimeUnit.SECONDS.sleep(SECONDS);
        results.put("idle RSS per member, MiB", cluster.meanRssMib());
        int leader = cluster.awaitLeader();

        // Four runs follow each other. The first three end after SECONDS, halfway and warmAfter seconds of load.
        int warmAfter = SECONDS + secondsBetween(HTTP_WARM_AFTER_SECONDS);
        int halfway = Math.max(SECONDS + 1, warmAfter / 2);
        Wrk.Result cold = Wrk.run(cluster, leader, CONCURRENCY, SECONDS);
        Wrk.Result early = Wrk.run(cluster, leader, CONCURRENCY, halfway - SECONDS);
        Wrk.Result late = Wrk.run(cluster, leader, CONCURRENCY, Math.max(1, warmAfter - halfway));
        Wrk.Result warm = Wrk.run(cluster, leader, CONCURRENCY, 2 * SECONDS);
        double putsUntilHalfway = cold.rate() * SECONDS + early.rate() * (halfway - SECONDS);
        double errors = cold.errors() + early.errors() + late.errors() + warm.errors();
        results.put("puts/s, first " + SECONDS + " s", cold.rate());
        results.put("puts/s, first " + halfway + " s", putsUntilHalfway / halfway);
        results.put("puts/s, after " + warmAfter + " s", warm.rate());
        results.put("RSS per member afterwards, MiB", cluster.meanRssMib());
        results.put("non-2xx responses and socket errors", errors);
    }

    private static void warmClient(Cluster cluster) throws Exception {
        cluster.start();
        int leader = cluster.awaitLeader();
        var connection = cluster.subject.connect(cluster, leader);
        for (ClientLoad.Kind kind : ClientLoad.Kind.values()) {
            new ClientLoad(connection, kind, CONCURRENCY).run(2 * SECONDS);
        }
    }

    private static void clients(Cluster cluster, ClientLoad.Kind kind, Map<String, Double> results) throws Exception {
        String name = kind.name().toLowerCase(Locale.ROOT);
        int between = secondsBetween(CLIENTS_WARM_AFTER_SECONDS);
        cluster.start();
        int leader = cluster.awaitLeader();
        var connection = cluster.subject.connect(cluster, leader);
        ClientLoad load = new ClientLoad(connection, kind, CONCURRENCY);
        long compileMs = Probe.compileMillis();
        results.put(name + "/s, first " + SECONDS + " s", load.run(SECONDS));
        results.put(name + ", cold: client's JIT time, ms", (double) (Probe.compileMillis() - compileMs));
        load.run(between);
        long cpuNanos = Probe.cpuNanos();
        results.put(name + "/s, after " + (SECONDS + between) + " s", load.run(SECONDS));
        double cores = (Probe.cpuNanos() - cpuNanos) / 1e9 / SECONDS;
        results.put(name + ", warm: client's CPU, % of a core", 100 * cores);
        load.readBack();
    }

    /** Returns how long the load runs between the cold and the warm window. */
    private static int secondsBetween(int defaultWarmAfter) {
        return Math.max(1, Integer.getInteger("warmAfter", defaultWarmAfter) - SECONDS);
    }
}
