package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.MachinesStatus;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.internal.format.MachineIds;
import dev.pando.transport.Packet;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A state machine can set a deadline, at which every member calls its {@code onDeadline}. If that call throws, the
 * state machine halts on all members. Skipping an entry would not help, because the deadline would still be due. An
 * operator therefore postpones the deadline and deploys a fix, and no command is lost.
 */
@Tag("extended")
final class FailingDeadlineTest {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("sum", Codec.longs(), Codec.longs());
    private static final Duration DELAY = Duration.ofMinutes(1);

    /** The command that sets a deadline. */
    private static final long SET_DEADLINE = 0;

    /** The sum of the commands that {@link #haltAtDeadline} submits. */
    private static final long SUM_BEFORE_DEADLINE = 1 + 10;

    private static final long REQUEST_ID = 1;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final List<SimulatedMachine> all = cluster.grow(3, build(/* isFixed= */ false));
    private final SimulatedMachine first = all.get(0);
    private final SimulatedMachine third = all.get(2);

    /** Adds numbers. The number 0 sets a deadline, which doubles the sum. */
    private static final class Sum implements StateMachine<Long, Long> {
        private final boolean isFixed;
        private long sum;
        private long dueMs = NO_DEADLINE;

        Sum(boolean isFixed) {
            this.isFixed = isFixed;
        }

        @Override
        public Long apply(CommandContext context, Long number) {
            if (number == SET_DEADLINE) {
                dueMs = context.timeMs() + 100;
            }
            sum = Math.addExact(sum, number);
            return sum;
        }

        @Override
        public long nextDeadlineMs() {
            return dueMs;
        }

        @Override
        public void onDeadline(CommandContext context) {
            sum *= 2;
            if (!isFixed) {
                throw new IllegalStateException("a bug");
            }
            dueMs = NO_DEADLINE;
        }

        @Override
        public Long query(Long unused) {
            return sum;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(sum);
            new DataOutputStream(out).writeLong(dueMs);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
            dueMs = new DataInputStream(in).readLong();
        }
    }

    private static UnaryOperator<RaftOptions> build(boolean isFixed) {
        return options -> options.machine(TYPE, () -> new Sum(isFixed)).segmentBytes(64 << 10);
    }

    private CompletableFuture<Long> submit(long number) {
        return member(first).machine(TYPE).submitAsync(number);
    }

    /** Leaves a sum of 1, and a command for 10 that waits. Returns the index of the halt. */
    private long haltAtDeadline() {
        cluster.await(submit(1));
        cluster.await(submit(SET_DEADLINE));
        cluster.runFor(2_000);
        cluster.failureOf(submit(10));
        return status(first).haltedIndex();
    }

    private void assertSums(long expected) {
        assertThat(all)
                .extracting(host -> cluster.await(member(host).machine(TYPE).readAsync(0L, Consistency.LINEARIZABLE)))
                .containsOnly(expected);
    }

    private void deployFix() {
        all.forEach(host -> cluster.restart(host, build(/* isFixed= */ true)));
        cluster.runFor(5_000);
    }

    @Test
    void statusNamesTheCallAndItsRemedyAndASkipIsRejected() {
        long index = haltAtDeadline();

        MachinesStatus remote =
                cluster.await(member(third).clusterStatus()).machines().orElseThrow();
        assertThat(remote.trouble()).contains("onDeadline()");
        assertThat(remote.details().get(0).remedy()).isEqualTo("postpone-deadline");
        assertThatThrownBy(() -> member(first).skipAsync(index)).hasMessageContaining("would fail again");
    }

    @Test
    void failedCommandCannotBePostponed() {
        cluster.await(submit(1));
        cluster.failureOf(submit(Long.MAX_VALUE)); // overflows in apply()

        assertThatThrownBy(
                        () -> member(first).postponeDeadlineAsync(status(first).haltedIndex(), DELAY))
                .hasMessageContainingAll("not caused by a deadline", "apply()");
    }

    @Test
    void postponementHoldsInSnapshotsAndReplaysAndTheFixHandlesTheDeadlineOnce() {
        third.kill();
        long index = haltAtDeadline();
        cluster.await(member(first).postponeDeadlineAsync(index, DELAY));
        cluster.runFor(2_000);

        deployFix();

        assertSums(SUM_BEFORE_DEADLINE);
        cluster.runFor(DELAY.toMillis());
        assertSums(2 * SUM_BEFORE_DEADLINE);
    }

    @Test
    void clientsPostponementEndsInAnotherHaltWithoutAFix() {
        long index = haltAtDeadline();
        Requester client =
                Requester.sendFrom(cluster.machine(), third, new Packet.PostponeDeadline(REQUEST_ID, index, 5_000));
        cluster.runFor(2_000);

        assertThat(client.responses()).containsExactly(new Packet.Done(REQUEST_ID));
        assertSums(SUM_BEFORE_DEADLINE);
        cluster.runFor(5_000);
        assertThat(status(first).haltedIndex()).isGreaterThan(index);
    }

    private List<Packet> postponeAsClient(long index, Duration delay) {
        Packet.PostponeDeadline request = new Packet.PostponeDeadline(REQUEST_ID, index, delay.toMillis());
        Requester client = Requester.sendFrom(cluster.machine(), third, request);
        cluster.runFor(2_000);
        return List.copyOf(client.responses());
    }

    @Test
    void secondPostponementIsRejectedUnlessItIsARetry() {
        long index = haltAtDeadline();
        Duration hour = Duration.ofHours(1);
        postponeAsClient(index, hour);

        assertThat(postponeAsClient(index, hour)).containsExactly(new Packet.Done(REQUEST_ID));
        assertThat(postponeAsClient(index, DELAY).toString()).contains("already postponed until");
        assertThatThrownBy(() -> member(first).postponeDeadlineAsync(index, DELAY))
                .hasMessageContaining("already postponed until");

        // A request with the same delay counts as a retry for only 60 s.
        cluster.runFor(65_000);
        assertThat(postponeAsClient(index, hour).toString()).contains("already postponed until");
    }

    @Test
    void onlyOneOfTwoConcurrentDelaysIsAccepted() {
        long index = haltAtDeadline();

        List<CompletableFuture<Void>> requests = List.of(
                member(first).postponeDeadlineAsync(index, DELAY),
                member(third).postponeDeadlineAsync(index, DELAY.multipliedBy(2)));
        cluster.runFor(5_000);

        assertThat(requests)
                .allMatch(CompletableFuture::isDone)
                .extracting(CompletableFuture::isCompletedExceptionally)
                .containsExactlyInAnyOrder(true, false);
    }

    @Test
    void statusShowsAPostponementUntilTheDeadlineIsHandled() {
        long index = haltAtDeadline();
        cluster.await(member(first).postponeDeadlineAsync(index, DELAY));
        cluster.runFor(2_000);
        deployFix();

        assertThat(status(third).details().get(0).trouble()).contains("is postponed until", "halts again");
        cluster.runFor(DELAY.toMillis());
        assertThat(status(third).details().get(0).trouble()).isEmpty();
    }

    @Test
    void commandsFailureSaysThatItTakesEffectLater() {
        haltAtDeadline();

        assertThat(cluster.failureOf(submit(1))).hasMessageContaining("takes effect when the halt ends");
    }

    @Test
    void skipsThatAnOlderVersionAppendedAtADeadlineStillApply() {
        haltAtDeadline();
        for (int i = 0; i < 2; i++) { // the timer entry, then the command
            cluster.appendUnchecked(
                    MachineIds.of("pando/operator"),
                    Codec.longs().encode(status(first).haltedIndex()));
        }

        deployFix();

        assertSums(2); // the 10 was skipped, and the deadline has doubled the 1
    }
}
