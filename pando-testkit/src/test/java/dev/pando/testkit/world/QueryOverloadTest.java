package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.Raft;
import dev.pando.StateMachine;
import dev.pando.internal.service.QueryThreads;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the order in which queued queries run. Slow queries occupy all workers for the first second. */
final class QueryOverloadTest {
    private static final MachineType<String, String> TYPE = new MachineType<>("echo", Codec.strings(), Codec.strings());
    private static final QueryType<String, String> ECHO = new QueryType<>(Codec.strings(), Codec.strings());

    private final List<String> runs = new ArrayList<>();
    private final SimulatedCluster cluster = SimulatedCluster.withUncommitted(
            1, /* seed= */ 1, Raft.options().segmentBytes(256 << 10).machine(TYPE, Echo::new), 64 << 10);

    private final class Echo implements StateMachine<String, String>, ConcurrentQueryable<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            return command;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}

        @Override
        public QueryType<String, String> queryType() {
            return ECHO;
        }

        @Override
        public Read<String> beginRead(String query) {
            return () -> {
                if (query.equals("slow")) {
                    cluster.block(1_000);
                } else if (!query.equals("filler")) {
                    runs.add(query);
                }
                return query;
            };
        }
    }

    private CompletableFuture<String> read(String query) {
        return member(cluster.leader()).machine(TYPE).queries(ECHO).readAsync(query, Consistency.LINEARIZABLE);
    }

    private void readAt(long atMs, String query, int times) {
        for (int i = 0; i < times; i++) {
            cluster.schedule(atMs, () -> {
                CompletableFuture<String> unused = read(query);
            });
        }
    }

    /** Schedules a query whose caller cancels it after {@code waitMs}. */
    private void leave(long arrivalMs, long waitMs) {
        cluster.schedule(arrivalMs, () -> {
            CompletableFuture<String> read = read("gone");
            cluster.schedule(waitMs, () -> read.cancel(false));
        });
    }

    private void runOldAndNew(int fillers) {
        readAt(0, "slow", QueryThreads.MAX_WORKERS);
        readAt(50, "filler", fillers);
        readAt(200, "old", 1);
        readAt(950, "new", 1);
        cluster.runFor(3_000);
    }

    @Test
    void queriesRunInArrivalOrder() {
        runOldAndNew(/* fillers= */ 0);

        assertThat(runs).containsExactly("old", "new");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void newestQueryRunsFirstWhileCallersLeave(int fillers) {
        leave(100, /* waitMs= */ 800);

        runOldAndNew(fillers);

        assertThat(runs).containsExactly("new", "old");
    }

    @Test
    void queryThatHasOutwaitedThoseThatLeftKeepsItsPlace() {
        leave(750, /* waitMs= */ 200);

        runOldAndNew(/* fillers= */ 0);

        assertThat(runs).containsExactly("old", "new");
    }
}
