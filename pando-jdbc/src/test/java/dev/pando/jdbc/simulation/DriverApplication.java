package dev.pando.jdbc.simulation;

import dev.pando.Consistency;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.jdbc.simulation.JournalOracle.Row;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.workload.Application;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import dev.pando.transport.testing.MemoryTransport;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The application in one simulation of the JDBC driver. It runs a {@link DriverProcess} on each simulated host, starts
 * {@link Callers} there, and finally has the {@link JournalOracle} check every member's database.
 */
final class DriverApplication implements Application {
    private static final int MAX_THREADS = 8;
    private static final int MAX_BURST = 6;
    private static final int MAX_BREAKS = 4;
    private static final long MAX_BREAK_DELAY_NANOS = 8_000_000_000L;
    private static final long READ_TIMEOUT_NANOS = 3_000_000_000L;

    private final World world;
    private final Consumer<Violation> onViolation;
    private final Set<Goal> reached;
    private final boolean isCalm;
    private final SeededRandom random;
    private final Duration lease;
    private final JournalOracle oracle;
    private final Callers callers;
    private final Map<SimulatedMachine, DriverProcess> processes = new LinkedHashMap<>();
    private int expectedStates;
    private int clientHosts;

    private interface Work {
        void run(DriverProcess process) throws SQLException;
    }

    /** @param isCalm whether the seed has no faults apart from transfers of the leadership */
    DriverApplication(World world, Consumer<Violation> onViolation, Set<Goal> reached, boolean isCalm) {
        this.world = world;
        this.onViolation = onViolation;
        this.reached = reached;
        this.isCalm = isCalm;
        this.random = world.newRandom("driver");
        this.lease = Duration.ofMillis(random.nextInt(isCalm ? 1_000 : 50, 1_500));
        this.oracle = new JournalOracle(reached);
        this.callers = new Callers(random.split(), oracle, reached, lease, isCalm);
        world.onProcessEnd(this::endProcessOn);
        world.onClose(() -> List.copyOf(processes.keySet()).forEach(this::endProcessOn));
    }

    private void endProcessOn(SimulatedMachine machine) {
        DriverProcess ended = processes.remove(machine);
        if (ended != null) {
            if (ended.hasStagedCommit()) {
                reached.add(Goal.CRASHED_WHILE_STAGING);
            }
            ended.close();
        }
    }

    @Override
    public RaftOptions register(SimulatedMachine machine, RaftOptions base) {
        endProcessOn(machine);
        DriverProcess process = new DriverProcess(
                new SimulatedThreads(world, machine, random.split()),
                random.split(),
                lease,
                this::newClientTransport,
                () -> processes.keySet().stream().map(SimulatedMachine::address).toList());
        processes.put(machine, process);
        int entriesPerSnapshot = random.nextInt(100, 600);
        return process.register(base).compaction(situation -> situation.entries() >= entriesPerSnapshot);
    }

    /** The simulator's faults spare a host that it does not know, so this class breaks a client's connections itself. */
    private MemoryTransport newClientTransport() {
        clientHosts++;
        String host = "sql-client-" + clientHosts;
        for (int left = isCalm ? 0 : random.nextInt(MAX_BREAKS + 1); left > 0; left--) {
            world.time()
                    .schedule(
                            random.nextLong(MAX_BREAK_DELAY_NANOS),
                            () -> processes
                                    .keySet()
                                    .forEach(machine -> world.network().breakConnections(host, machine.host())));
        }
        return world.network().transport(host);
    }

    @Override
    public void begin() {}

    @Override
    public void stop() {}

    /** Returns null while the member has no store. */
    private DriverProcess processOf(LocalMember member) {
        for (Map.Entry<SimulatedMachine, DriverProcess> entry : processes.entrySet()) {
            if (member.equals(entry.getKey().member())) {
                boolean hasStore = entry.getValue().attach(member);
                return hasStore ? entry.getValue() : null;
            }
        }
        return null;
    }

    /** Runs work on a new thread. The work may throw only if its caller expects that. */
    private CompletableFuture<?> start(DriverProcess process, Work work) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        process.threads.start(() -> {
            try {
                work.run(process);
                done.complete(true);
            } catch (SQLException e) {
                onViolation.accept(new Violation("ExpectedError", e.getSQLState() + " " + e, e));
            } catch (Violation violation) {
                onViolation.accept(violation);
            }
        });
        return done;
    }

    @Override
    public CompletableFuture<?> call(ClusterHistory cluster, LocalMember member) {
        DriverProcess process = processOf(member);
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (long left = random.skewed(1, MAX_BURST + 1); left > 0; left--) {
            if (process != null && process.threads.callerCount() < MAX_THREADS) {
                calls.add(start(process, callers::call));
            }
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    }

    /** The driver's clients need threads, so they run in the members' processes. */
    @Override
    public CompletableFuture<?> call(ClusterHistory cluster, ThreadlessClient client) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<?> probe(ClusterHistory cluster, LocalMember member) {
        return start(processOf(member), callers::probe);
    }

    @Override
    public void readState(ClusterHistory cluster, LocalMember member) {
        expectedStates++;
        CompletableFuture<?> unused = start(processOf(member), process -> oracle.addState(stateOf(process)));
    }

    private static JournalOracle.State stateOf(DriverProcess process) throws SQLException {
        try (Connection db = process.connect(Duration.ZERO, Consistency.LOCAL);
                Statement sql = db.createStatement()) {
            List<Row> journal = new ArrayList<>();
            try (ResultSet row = sql.executeQuery("SELECT * FROM journal ORDER BY position")) {
                while (row.next()) {
                    journal.add(new Row(row.getLong(1), row.getLong(2), row.getInt(3), row.getLong(4)));
                }
            }
            Set<String> payments = new HashSet<>();
            try (ResultSet row = sql.executeQuery("SELECT id FROM payments")) {
                while (row.next()) {
                    payments.add(row.getString(1));
                }
            }
            Map<Long, String> items = new HashMap<>();
            try (ResultSet row = sql.executeQuery(
                    "SELECT operation, group_concat(item || '=' || hex(data), ' ' ORDER BY item) FROM items GROUP BY 1")) {
                while (row.next()) {
                    items.put(row.getLong(1), row.getString(2));
                }
            }
            try (ResultSet row = sql.executeQuery("SELECT cents FROM account")) {
                return new JournalOracle.State(journal, payments, row.getLong(1), items);
            }
        }
    }

    @Override
    public long completed() {
        return callers.completed();
    }

    @Override
    public void verify() {
        world.block(READ_TIMEOUT_NANOS, () -> oracle.stateCount() == expectedStates);
        JournalOracle.require(oracle.stateCount() == expectedStates, "Liveness", "a member's state cannot be read");
        oracle.verify(isCalm);
    }
}
