package dev.pando.bench.sql;

import dev.pando.bench.load.LocalHost;
import dev.pando.bench.load.Medians;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs one application on replicated PostgreSQL and on Pando's JDBC driver. Both run at the same time, and take turns
 * under load. The script {@code postgres} passes PostgreSQL's programs and a scratch directory, and describes the
 * properties.
 */
public final class PostgresComparison {
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final int TURN_SECONDS = Integer.getInteger("turn", 3);
    private static final int WARM_UP_SECONDS = Integer.getInteger("warmUp", 8);
    private static final Duration DELAY = Duration.ofMillis(Integer.getInteger("delayMs", 0));
    private static final Pattern ONLY = Pattern.compile(System.getProperty("only", ""));

    /** The first instance bootstraps Pando's cluster, and so is its leader. */
    private static final List<Integer> LEADER = List.of(0);

    private static final List<Integer> FOLLOWER = List.of(1);
    private static final List<Integer> ALL = List.of(0, 1, 2);

    private static final List<Row> ROWS = List.of(
            new Row("payments x12, all", "pay", 12, ALL),
            new Row("payments x12, follower", "pay", 12, FOLLOWER),
            new Row("payments x1, follower", "pay", 1, FOLLOWER),
            new Row("payments x1, leader", "pay", 1, LEADER),
            new Row("reads x12, all", "read", 12, ALL),
            new Row("reads x12, follower", "read", 12, FOLLOWER),
            new Row("reads x1, follower", "read", 1, FOLLOWER),
            new Row("local reads x1", "read-local", 1, FOLLOWER));

    private final List<DelayingProxy> proxies = new ArrayList<>();
    private final Medians medians = new Medians();

    private record Row(String name, String workload, int callers, List<Integer> instances) {
        Instances.Measurement measure(Instances application, double seconds) throws IOException {
            return application.measure(workload, callers, instances, seconds);
        }
    }

    private PostgresComparison() {}

    public static void main(String[] args) throws IOException {
        new PostgresComparison().run(Path.of(args[0]), Path.of(args[1]));
    }

    private void run(Path programs, Path scratch) throws IOException {
        try (PostgresCluster servers = new PostgresCluster(programs, scratch.resolve("postgres"));
                Instances postgres = new Instances();
                Instances pando = new Instances()) {
            startPostgres(servers, postgres);
            startPando(pando, scratch);
            List<Row> rows =
                    ROWS.stream().filter(row -> ONLY.matcher(row.name).find()).toList();
            for (int instance : ALL) { // an instance compiles its code sooner while it has all callers
                postgres.measure("pay", 12, List.of(instance), WARM_UP_SECONDS / 2.0);
                pando.measure("pay", 12, List.of(instance), 2.0 * WARM_UP_SECONDS);
            }
            for (Row row : rows) { // the JIT compiles some code again when a workload first uses it
                row.measure(postgres, WARM_UP_SECONDS / 4.0);
                row.measure(pando, WARM_UP_SECONDS);
            }
            for (Row row : rows) {
                compare(row, postgres, pando);
            }
            postgres.check();
            pando.check();
        } finally {
            for (DelayingProxy proxy : proxies) {
                proxy.close();
            }
        }
        medians.printAll(ROUNDS + " rounds. A ratio compares turns of one round.");
    }

    private void startPostgres(PostgresCluster servers, Instances application) throws IOException {
        List<String> addresses = LocalHost.freeAddresses(Instances.COUNT);
        servers.start(addresses, delayed(addresses.get(0)));
        for (int i = 0; i < Instances.COUNT; i++) {
            application.start("jdbc:postgresql://" + addresses.get(0) + "/postgres?user=postgres");
        }
        application.createTables();
    }

    private void startPando(Instances application, Path scratch) throws IOException {
        List<String> addresses = LocalHost.freeAddresses(Instances.COUNT);
        for (int i = 0; i < Instances.COUNT; i++) {
            String role = i == 0 ? "found=true" : "join=" + addresses.get(0);
            application.start("jdbc:pando:" + scratch.resolve("member" + i) + "?election-timeout=3s&listen="
                    + addresses.get(i) + "&advertise=" + delayed(addresses.get(i)) + "&" + role);
        }
        application.createTables();
    }

    /** Returns the address at which other servers reach one. */
    private String delayed(String address) throws IOException {
        if (DELAY.isZero()) {
            return address;
        }
        DelayingProxy proxy = new DelayingProxy(address, DELAY);
        proxies.add(proxy);
        return proxy.address();
    }

    private void compare(Row row, Instances postgres, Instances pando) throws IOException {
        row.measure(pando, WARM_UP_SECONDS / 4.0);
        for (int round = 0; round < ROUNDS; round++) {
            Instances.Measurement theirs = row.measure(postgres, TURN_SECONDS);
            Instances.Measurement ours = row.measure(pando, TURN_SECONDS);
            medians.add(row.name + ": PostgreSQL, calls/s", theirs.rate());
            medians.add(row.name + ": Pando, calls/s", ours.rate());
            medians.add(row.name + ": ratio", ours.rate() / theirs.rate());
            medians.add(row.name + ": PostgreSQL, p99 in ms", theirs.p99Ms());
            medians.add(row.name + ": Pando, p99 in ms", ours.p99Ms());
        }
    }
}
