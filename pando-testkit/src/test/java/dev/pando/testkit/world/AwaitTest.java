package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClosedException;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Machine;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.Queries;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.client.ThreadlessClient;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Waiting queries on members and clients, in virtual time. */
@Tag("extended")
final class AwaitTest {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("total", Codec.longs(), Codec.longs());
    private static final Duration HOUR = Duration.ofHours(1);

    private int queryRuns;
    private final RaftOptions options = Raft.options()
            .segmentBytes(64 << 10)
            .compaction(situation -> situation.entries() >= 1_000)
            .machine(TYPE, Total::new)
            .machine(SumMachine.TYPE, SumMachine::new);
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1, options);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);

    enum Route {
        LEADER,
        FOLLOWER,
        CLIENT
    }

    /** Adds commands up, and halts at 0. A query returns the total once that has reached the query's value. */
    private final class Total implements StateMachine<Long, Long> {
        private long total;

        @Override
        public Long apply(CommandContext context, Long command) {
            if (command == 0) {
                throw new IllegalStateException("zero");
            }
            total += command;
            return total;
        }

        @Override
        public Long query(Long least) {
            queryRuns++;
            if (least == 13 && total > 0) {
                throw new ArithmeticException("unlucky");
            }
            return total >= least ? total : null;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(total);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            total = new DataInputStream(in).readLong();
        }
    }

    private static Machine<Long, Long> on(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).machine(TYPE);
    }

    private Queries<Long, Long> queries(Route route) {
        return switch (route) {
            case LEADER -> on(leader);
            case FOLLOWER -> on(follower);
            case CLIENT -> clientOf(cluster, follower, leader).queries(TYPE);
        };
    }

    static ThreadlessClient clientOf(SimulatedCluster cluster, SimulatedMachine... members) {
        List<String> via =
                List.of(members).stream().map(SimulatedMachine::address).toList();
        List<ThreadlessClient> clients = new ArrayList<>();
        cluster.machine()
                .startClient((loop, transport) ->
                        clients.add(new ThreadlessClient(loop, transport, new SeededRandom(1), via)));
        return clients.get(0);
    }

    @ParameterizedTest
    @EnumSource
    void aWaitWritesNothingAndEndsWithTheChangeThatSatisfiesIt(Route route) {
        CompletableFuture<Optional<Long>> waiting = queries(route).awaitAsync(5L, HOUR);
        cluster.await(on(leader).submitAsync(2L));
        long head = SimulatedCluster.member(leader).log().head();
        cluster.runFor(20_300);
        assertThat(waiting).isNotDone();
        assertThat(SimulatedCluster.member(leader).log().head()).isEqualTo(head);

        cluster.await(on(leader).submitAsync(4L));
        cluster.runFor(20);
        assertThat(waiting).isCompletedWithValue(Optional.of(6L));
    }

    @ParameterizedTest
    @EnumSource
    void aWaitEndsEmptyAtItsTimeout(Route route) {
        for (int timeoutMs : new int[] {300, 2_500}) {
            CompletableFuture<Optional<Long>> waiting = queries(route).awaitAsync(5L, Duration.ofMillis(timeoutMs));
            cluster.runFor(timeoutMs - 10);
            assertThat(waiting).isNotDone();
            cluster.runFor(60);
            assertThat(waiting).isCompletedWithValue(Optional.empty());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTimeoutOfZeroRunsTheQueryOnce(Route route) {
        cluster.await(on(leader).submitAsync(2L));
        Queries<Long, Long> queries = queries(route);
        assertThat(cluster.await(queries.awaitAsync(2L, Duration.ZERO))).contains(2L);
        assertThat(cluster.await(queries.awaitAsync(3L, Duration.ZERO))).isEmpty();
        assertThat(queryRuns).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void withoutAQuorumAWaitStillEndsAtItsTimeout(Route route) {
        Queries<Long, Long> queries = queries(route);
        cluster.machines()
                .subList(0, 3)
                .forEach(one -> cluster.cutOff(
                        one,
                        cluster.machines().subList(0, 3).stream()
                                .filter(other -> other != one)
                                .toList()));
        CompletableFuture<Optional<Long>> waiting = queries.awaitAsync(0L, Duration.ofSeconds(5));
        cluster.runFor(4_990);
        assertThat(waiting).isNotDone();
        cluster.runFor(60);
        assertThat(waiting).isCompletedWithValue(Optional.empty());
    }

    @ParameterizedTest
    @EnumSource
    void aQueryThatThrowsLaterFailsOnlyItsOwnWait(Route route) {
        Queries<Long, Long> queries = queries(route);
        CompletableFuture<Optional<Long>> unlucky = queries.awaitAsync(13L, HOUR);
        CompletableFuture<Optional<Long>> other = queries.awaitAsync(1L, HOUR);
        cluster.runFor(100);
        cluster.await(on(leader).submitAsync(1L));
        assertThat(cluster.failureOf(unlucky))
                .isInstanceOf(ArithmeticException.class)
                .hasMessage("unlucky");
        assertThat(cluster.await(other)).contains(1L);
    }

    @ParameterizedTest
    @EnumSource
    void aHaltEndsAWait(Route route) {
        CompletableFuture<Optional<Long>> waiting = queries(route).awaitAsync(5L, HOUR);
        cluster.runFor(100);
        cluster.failureOf(on(leader).submitAsync(0L));
        assertThat(cluster.failureOf(waiting)).isInstanceOf(MachineHaltedException.class);
    }

    @Test
    void aQueryRunsAgainOnlyWhenItsOwnStateMachineChangesAndNotAfterItIsCancelled() {
        CompletableFuture<Optional<Long>> waiting = on(leader).awaitAsync(100L, HOUR);
        cluster.runFor(100);
        cluster.await(on(leader).submitAsync(1L));
        cluster.runFor(100);
        queryRuns = 0;
        cluster.await(SumMachine.on(leader).submitAsync(1L));
        cluster.runFor(100);
        assertThat(queryRuns).isZero();
        cluster.await(on(leader).submitAsync(1L));
        cluster.runFor(100);
        assertThat(queryRuns).isOne();
        waiting.cancel(false);
        cluster.await(on(leader).submitAsync(1L));
        cluster.runFor(100);
        assertThat(queryRuns).isOne();
    }

    @Test
    void aClientLeavesAMemberThatIsCutOffAndSeesTheChangeElsewhere() {
        List<SimulatedMachine> others = cluster.othersThan(follower);
        CompletableFuture<Optional<Long>> waiting = queries(Route.CLIENT).awaitAsync(1L, HOUR);
        cluster.runFor(100);
        cluster.cutOff(follower, others);
        cluster.await(on(leader).submitAsync(1L));
        cluster.runFor(15_000);
        assertThat(waiting).isCompletedWithValue(Optional.of(1L));
    }

    @ParameterizedTest
    @EnumSource
    void retiringTheStateMachineEndsAWait(Route route) {
        cluster.await(on(leader).submitAsync(1L));
        CompletableFuture<Optional<Long>> waiting = queries(route).awaitAsync(5L, HOUR);
        cluster.runFor(100);
        cluster.await(SimulatedCluster.member(leader).retireAsync(TYPE.name()));
        cluster.runFor(100);
        assertThat(waiting).isDone();
        assertThat(cluster.failureOf(waiting))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("retired");
    }

    @Test
    void aWaitSeesAChangeThatArrivesInASnapshot() {
        CompletableFuture<Optional<Long>> waiting = on(follower).awaitAsync(2L, HOUR);
        cluster.runFor(100);
        cluster.await(on(leader).submitAsync(1L));
        cluster.runFor(100);
        cluster.cutOff(follower, cluster.othersThan(follower));
        cluster.await(on(leader).submitAsync(1L));
        for (int round = 0; round < 20; round++) { // fills segments, so that the log can be compacted
            for (int i = 0; i < 1_000; i++) {
                CompletableFuture<?> unused = SumMachine.on(leader).submitAsync(1L);
            }
            cluster.runFor(500);
        }
        List<String> events = new ArrayList<>();
        cluster.whenSnapshotIsInstalled(follower, () -> events.add("installed"));
        cluster.network().healAll();
        assertThat(cluster.await(waiting)).contains(2L);
        assertThat(events).containsExactly("installed");
    }

    @Test
    void aWaitContinuesThroughAnElection() {
        CompletableFuture<Optional<Long>> waiting = on(follower).awaitAsync(1L, HOUR);
        leader.kill();
        cluster.await(on(follower).submitAsync(1L));
        assertThat(cluster.await(waiting)).contains(1L);
    }

    @Test
    void leavingTheClusterEndsAWait() {
        CompletableFuture<Optional<Long>> waiting = on(follower).awaitAsync(1L, HOUR);
        cluster.runFor(100);
        CompletableFuture<?> unused = SimulatedCluster.member(follower).leaveAsync();
        assertThat(cluster.failureOf(waiting)).isInstanceOf(ClosedException.class);
    }
}
