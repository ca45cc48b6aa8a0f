package dev.pando.runtime.node;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.divergence.DivergenceAlarm;
import dev.pando.runtime.membership.MembershipLifecycle;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes a snapshot before a graceful stop, so that the application's next release applies no command again. A leader
 * first transfers leadership, so that clients do not wait for the snapshot. A follower first catches up.
 *
 * <p>Recipes and transactional services replay none of the application's code. They get a checkpoint only if that is
 * cheaper than the replay.
 *
 * <p>A member that runs out of time stops without the snapshot, and its next run checks the replay against the recorded
 * results. Runs on the node's event loop.
 */
public final class ClosingSnapshot {
    /** How long a follower waits to learn the leader's commit index. */
    private static final long READ_INDEX_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long it may take to apply the committed entries, including that wait. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Includes the catch-up. It leaves time for a leadership transfer within Docker's grace period of 10 s. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final NodeContext node;
    private final @Nullable StateMachineRunner machines;
    private final MembershipLifecycle lifecycle;
    private final LeaderRequests leader;
    private final DivergenceAlarm alarm;

    /** Whether the results since a member's start still wait for another voter's confirmation. */
    private final Predicate<MemberId> isUnconfirmed;

    /** Null until the member closes. */
    private @Nullable CompletableFuture<Void> finished;

    private long startNanos;

    ClosingSnapshot(
            NodeContext node,
            @Nullable StateMachineRunner machines,
            MembershipLifecycle lifecycle,
            LeaderRequests leader,
            DivergenceAlarm alarm,
            Predicate<MemberId> isUnconfirmed) {
        this.node = node;
        this.machines = machines;
        this.lifecycle = lifecycle;
        this.leader = leader;
        this.alarm = alarm;
        this.isUnconfirmed = isUnconfirmed;
    }

    /** Returns a future that completes on the node's loop when the member may stop. A second call joins the first. */
    public CompletableFuture<Void> take() {
        if (finished != null) {
            return finished;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        finished = done;
        startNanos = node.loop().nanoTime();
        StateMachineRunner runner = machines;
        if (runner == null || node.isStopped() || runner.stuck().problem() != null) {
            done.complete(null);
        } else if (runner.snapshots().runsApplicationInReplay()) {
            awaitConfirmation(runner, done);
        } else {
            await(runner.snapshots().takeBeforeReplay(), TIMEOUT_NANOS, () -> done.complete(null));
        }
        return done;
    }

    /** Waits for the confirmation before the transfer, during which members that all close would lose their quorum. */
    private void awaitConfirmation(StateMachineRunner runner, CompletableFuture<Void> done) {
        long waitedNanos = elapsedNanos();
        if (!node.isStopped() && waitedNanos < CATCH_UP_NANOS && awaitsConfirmation(runner)) {
            node.loop().schedule(POLL_NANOS, () -> awaitConfirmation(runner, done));
            return;
        }
        long leadersIndex = node.isLeader() ? node.core().possiblyCommittedIndex() : 0;
        lifecycle.transferLeadership(() -> {
            startNanos = node.loop().nanoTime() - waitedNanos; // the transfer has its own timeout
            catchUp(runner, leadersIndex, done);
        });
    }

    /** @param leadersIndex the highest possibly committed index when this member was the leader; 0 if it was not */
    private void catchUp(StateMachineRunner runner, long leadersIndex, CompletableFuture<Void> done) {
        CompletableFuture<Long> readIndex = new CompletableFuture<>();
        if (leadersIndex > 0 || !node.core().canCommit()) {
            readIndex.complete(leadersIndex);
        } else {
            Packet request =
                    new Packet.ReadIndex(node.nextRequestId(), /* leaseSuffices= */ false, /* forwarded= */ false);
            leader.handle(request, response -> {
                long index = response instanceof Packet.ReadIndexReply reply ? reply.index() : 0;
                readIndex.complete(index);
            });
        }
        await(readIndex, READ_INDEX_NANOS, () -> {
            long index = Math.max(node.commitIndex(), readIndex.getNow(0L));
            awaitApplied(runner, index, done);
        });
    }

    private void awaitApplied(StateMachineRunner runner, long index, CompletableFuture<Void> done) {
        boolean isCaughtUp =
                runner.appliedIndex() >= index && !(isUnconfirmed.test(node.self()) && awaitsConfirmation(runner));
        if (isCaughtUp || node.isStopped() || elapsedNanos() >= CATCH_UP_NANOS) {
            snapshot(runner, done);
        } else {
            node.loop().schedule(POLL_NANOS, () -> awaitApplied(runner, index, done));
        }
    }

    /** Another voter's replay counts too, because that voter may be closing, and then needs this member's results. */
    private boolean awaitsConfirmation(StateMachineRunner runner) {
        boolean isPossible = node.core().canCommit() && !alarm.isRaised();
        boolean isNeeded = isUnconfirmed.test(node.self())
                || node.configuration().voters().stream().anyMatch(voter -> isUnconfirmed.test(voter.id()));
        return isPossible && isNeeded && runner.snapshots().hasCommandsToReplay();
    }

    /** A state that may be wrong gets no snapshot, so that a replay with the right release can still correct it. */
    private void snapshot(StateMachineRunner runner, CompletableFuture<Void> done) {
        if (node.isStopped() || isUnconfirmed.test(node.self()) || alarm.isDisputed()) {
            if (!node.isStopped() && runner.snapshots().hasCommandsToReplay()) {
                node.log()
                        .warn("This member stops without a snapshot, because no other voter has confirmed its"
                                + " results. Its next start replays the log, so start it with the same release.");
            }
            done.complete(null);
            return;
        }
        CompletableFuture<Void> snapshot = runner.stopApplyingAndSnapshot();
        await(snapshot, TIMEOUT_NANOS, () -> {
            if (!snapshot.isDone() && !node.isStopped()) {
                String message = "This member stops without a snapshot, because that has taken more than {} s. Its next"
                        + " start replays the log, and halts if a result changes. To avoid the replay, run"
                        + " `pando compact` before the stop.";
                node.log().warn(message, TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS));
            }
            done.complete(null);
        });
    }

    /** Runs a task once a future is done, or at a time that counts from the start of the catch-up. */
    private void await(CompletableFuture<?> future, long limitNanos, Runnable next) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<?> unused = ended.thenRun(() -> node.loop().execute(next));
        node.loop().schedule(Math.max(0, limitNanos - elapsedNanos()), () -> ended.complete(null));
        unused = future.whenComplete((result, failure) -> ended.complete(null));
    }

    private long elapsedNanos() {
        return node.loop().nanoTime() - startNanos;
    }
}
