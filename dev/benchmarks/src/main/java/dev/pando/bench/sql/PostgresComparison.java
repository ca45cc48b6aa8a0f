package dev.pando.bench.sql;

import dev.pando.bench.load.Children;
import dev.pando.bench.load.LocalHost;
import dev.pando.bench.load.Medians;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs one application on Pando's JDBC driver, and on replicated PostgreSQL, an earlier release of the driver, or both.
 * All run at the same time, and take turns under load. The script {@code postgres} passes PostgreSQL's programs, a
 * scratch directory and the release's class path, and describes the properties.
 */
public final class PostgresComparison {
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final int TURN_SECONDS = Integer.getInteger("turn", 3);
    private static final int WARM_UP_SECONDS = Integer.getInteger("warmUp", 8);
    private static final Duration DELAY = Duration.ofMillis(Integer.getInteger("delayMs", 0));
    private static final Pattern ONLY = Pattern.compile(System.getProperty("only", ""));
    private static final String RELEASE = System.getProperty("release", "");
    private static final boolean HAS_POSTGRES = Boolean.parseBoolean(System.getProperty("postgres", "true"));

    /** The first instance bootstraps Pando's cluster, and so is its leader. */
    private static final List<Integer> LEADER = List.of(0);

    private static final List<Integer> FOLLOWER = List.of(1);
    private static final List<Integer> ALL = List.of(0, 1, 2);

    /** A fourth instance, which is a client of the first one's member, or of PostgreSQL's primary. */
    private static final List<Integer> CLIENT = List.of(3);

    private static final List<Row> ROWS = List.of(
            new Row("payments x12, all", "pay", 12, ALL),
            new Row("payments x12, follower", "pay", 12, FOLLOWER),
            new Row("payments x1, follower", "pay", 1, FOLLOWER),
            new Row("payments x1, leader", "pay", 1, LEADER),
            new Row("payments on one hot account x12, all", "pay-hot", 12, ALL),
            new Row("payments on one hot account x12, follower", "pay-hot", 12, FOLLOWER),
            new Row("reads x12, all", "read", 12, ALL),
            new Row("reads x12, follower", "read", 12, FOLLOWER),
            new Row("reads x1, follower", "read", 1, FOLLOWER),
            new Row("local reads x1", "read-local", 1, FOLLOWER),
            new Row("client: payments x12", "pay", 12, CLIENT),
            new Row("client: payments x1", "pay", 1, CLIENT),
            new Row("client: reads x12", "read", 12, CLIENT),
            new Row("client: reads x1", "read", 1, CLIENT),
            new Row("client: lease reads x1", "read-lease", 1, CLIENT),
            new Row("client: scans of a million rows", "scan", 1, CLIENT));

    private final List<DelayingProxy> proxies = new ArrayList<>();
    private final Medians medians = new Medians();
    private final Instances pando = new Instances("Pando", Children.CLASS_PATH);
    private final Instances postgres = new Instances("PostgreSQL", Children.CLASS_PATH);
    private final Instances release;

    /** The applications that this run compares: Pando, and PostgreSQL or the earlier release or both. */
    private final List<Instances> sides = new ArrayList<>();

    private record Row(String name, String workload, int callers, List<Integer> instances) {
        Instances.Measurement measure(Instances application, double seconds) throws IOException {
            return application.measure(workload, callers, instances, seconds);
        }
    }

    private PostgresComparison(String releaseClassPath) {
        release = new Instances("Pando " + RELEASE, releaseClassPath);
    }

    public static void main(String[] args) throws IOException {
        List<Row> rows = ROWS.stream()
                .filter(row -> ONLY.matcher(row.name).find())
                .filter(row -> RELEASE.isEmpty() || !row.instances.equals(CLIENT)) // release 0.7 has no clients
                .toList();
        if (rows.isEmpty()) {
            throw new IllegalArgumentException("-Donly=" + ONLY + " matches none of the rows "
                    + ROWS.stream().map(Row::name).collect(Collectors.joining("; ")));
        }
        new PostgresComparison(args[2]).run(rows, Path.of(args[0]), Path.of(args[1]));
    }

    private void run(List<Row> rows, Path programs, Path scratch) throws IOException {
        try (PostgresCluster servers = new PostgresCluster(programs, scratch.resolve("postgres"));
                postgres;
                release;
                pando) {
            if (HAS_POSTGRES) {
                startPostgres(servers, postgres);
            }
            if (!RELEASE.isEmpty()) {
                startPando(release, scratch.resolve("release"));
            }
            startPando(pando, scratch.resolve("pando"));
            if (rows.stream().anyMatch(row -> row.instances.equals(CLIENT))) {
                for (Instances side : sides) {
                    side.startClient();
                }
            }
            warmUp(rows);
            for (Row row : rows) {
                compare(row);
            }
            for (Instances side : sides) {
                side.check();
            }
        } finally {
            for (DelayingProxy proxy : proxies) {
                proxy.close();
            }
        }
        medians.printAll(ROUNDS + " rounds. A ratio compares turns of one round.");
    }

    private void startPostgres(PostgresCluster servers, Instances application) throws IOException {
        List<String> addresses = LocalHost.freeAddresses(Instances.COUNT);
        String distantPrimary = delayed(addresses.get(0));
        servers.start(addresses, distantPrimary);
        for (int i = 0; i < Instances.COUNT; i++) {
            String primary = i == 0 ? addresses.get(0) : distantPrimary; // each instance shares a zone with one server
            application.start("jdbc:postgresql://" + primary + "/postgres?user=postgres");
        }
        application.createTables("jdbc:postgresql://" + distantPrimary + "/postgres?user=postgres");
        sides.add(application);
    }

    private void startPando(Instances application, Path scratch) throws IOException {
        List<String> addresses = LocalHost.freeAddresses(Instances.COUNT);
        for (int i = 0; i < Instances.COUNT; i++) {
            String role = i == 0 ? "found=true" : "join=" + addresses.get(0);
            application.start("jdbc:pando:" + scratch.resolve("member" + i) + "?election-timeout=3s&listen="
                    + addresses.get(i) + "&advertise=" + delayed(addresses.get(i)) + "&" + role);
        }
        application.createTables("jdbc:pando://" + delayed(addresses.get(0)) + "?");
        sides.add(application);
    }

    /** Returns the address at which other zones reach a server. */
    private String delayed(String address) throws IOException {
        if (DELAY.isZero()) {
            return address;
        }
        DelayingProxy proxy = new DelayingProxy(address, DELAY);
        proxies.add(proxy);
        return proxy.address();
    }

    private void warmUp(List<Row> rows) throws IOException {
        List<Integer> used =
                rows.stream().flatMap(row -> row.instances.stream()).distinct().toList();
        for (int instance : used) { // an instance compiles its code sooner while it has all callers
            for (Instances side : sides) {
                side.measure("pay", 12, List.of(instance), 2 * warmUpSeconds(side));
            }
        }
        for (Row row : rows) { // the JIT compiles some code again when a workload first uses it
            for (Instances side : sides) {
                row.measure(side, warmUpSeconds(side));
            }
        }
    }

    /** PostgreSQL's applications have little code to compile. */
    private double warmUpSeconds(Instances side) {
        return side.equals(postgres) ? WARM_UP_SECONDS / 4.0 : WARM_UP_SECONDS;
    }

    /** The order of the turns alternates, because a side may still be compacting its log during the next side's turn. */
    private void compare(Row row) throws IOException {
        List<Instances> order = new ArrayList<>(sides);
        for (Instances side : order) {
            row.measure(side, warmUpSeconds(side) / 4);
        }
        for (int round = 0; round < ROUNDS; round++) {
            Map<Instances, Instances.Measurement> results = new LinkedHashMap<>();
            for (Instances side : order) {
                results.put(side, row.measure(side, TURN_SECONDS));
            }
            report(row, results);
            Collections.reverse(order);
        }
    }

    private void report(Row row, Map<Instances, Instances.Measurement> results) {
        double ourRate = Objects.requireNonNull(results.get(pando)).rate();
        results.forEach((side, result) -> {
            medians.add(row.name + ": " + side.name + ", calls/s", result.rate());
            medians.add(row.name + ": " + side.name + ", p99 in ms", result.p99Ms());
            if (!side.equals(pando)) {
                medians.add(row.name + ": ratio to " + side.name, ourRate / result.rate());
            }
        });
    }
}
