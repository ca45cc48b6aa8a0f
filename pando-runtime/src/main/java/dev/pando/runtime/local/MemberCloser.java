package dev.pando.runtime.local;

import dev.pando.InterruptedOperationException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.call.PendingCalls;
import dev.pando.runtime.archive.ArchiveProgress;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.membership.MembershipLifecycle;
import dev.pando.runtime.node.CallWindDown;
import dev.pando.runtime.node.ClosingSnapshot;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Implements the two ways to end a {@link LocalMember}. <em>Leaving</em> removes the member from its cluster, and then
 * stops it. <em>Closing</em> stops it gracefully, and first tries to leave only if the member is ephemeral or has the
 * option to leave on close. Both first {@linkplain CallWindDown finish the accepted calls}. This class also fails the calls that are pending when the member stops. Called by any
 * thread.
 */
final class MemberCloser {
    /**
     * A caller waits for the stop as long as for a join, but at least this long, plus one election timeout for the
     * leadership transfer. Otherwise a short join timeout would report an ordinary shutdown as a hanging disk.
     */
    private static final long MIN_STOP_TIMEOUT_MS = 20_000;

    private final NodeContext node;
    private final MembershipLifecycle lifecycle;
    private final @Nullable StateMachineRunner machines;
    private final ClosingSnapshot lastSnapshot;
    private final @Nullable ArchiveProgress archive;
    private final MemberLoops loops;
    /** Completes when the member has stopped; exceptionally if a failure stopped it. */
    private final CompletableFuture<Void> closed;

    private final PendingCalls waiters;
    private final LeaderTasks tasks;
    private final ShutdownWatch watch;

    MemberCloser(
            NodeContext node,
            MembershipLifecycle lifecycle,
            @Nullable StateMachineRunner machines,
            ClosingSnapshot lastSnapshot,
            @Nullable ArchiveProgress archive,
            NodeResources resources,
            CompletableFuture<Void> closed,
            PendingCalls waiters,
            LeaderTasks tasks) {
        this.node = node;
        this.lifecycle = lifecycle;
        this.machines = machines;
        this.lastSnapshot = lastSnapshot;
        this.archive = archive;
        this.loops = resources.loops();
        this.closed = closed;
        this.waiters = waiters;
        this.tasks = tasks;
        this.watch = new ShutdownWatch(resources, closed);
    }

    void nodeStopped() {
        watch.nodeStopped(isStuck());
    }

    private boolean isStuck() {
        return machines != null && machines.stuck().problem() != null;
    }

    /** See {@link ShutdownWatch#stopped}. */
    CompletableFuture<Void> stopped() {
        return watch.stopped();
    }

    boolean isClosed() {
        return closed.isDone();
    }

    /** Returns the failure that stopped the member; null if it is running or was closed normally. */
    @Nullable Throwable stopCause() {
        return closed.isDone() ? closed.handle((done, cause) -> cause).join() : null;
    }

    /** Fails a call if the member stops first, with an error that is created from the {@link #stopCause}. */
    void failOnStop(CompletableFuture<?> call, Function<@Nullable Throwable, RaftException> error) {
        waiters.add(call, () -> call.completeExceptionally(error.apply(stopCause())));
    }

    void leave() {
        checkMayAwaitStop();
        String advice = "; the member may or may not still belong to it. Call leave() again.";
        Futures.await(
                leaveAsync(),
                2 * node.config().joinTimeoutMs(),
                () -> new OutcomeUnknownException("Leaving the cluster timed out" + advice),
                e -> new OutcomeUnknownException("Leaving the cluster was interrupted" + advice, e));
        tasks.close();
        loops.notifier.awaitLastNotifications();
    }

    /** Returns a future that completes when the member has left and stopped, or fails at the first obstacle. */
    CompletableFuture<Void> leaveAsync() {
        return leaveBy(lifecycle::leave);
    }

    CompletableFuture<Void> leaveForOperator() {
        return leaveBy(lifecycle::leaveForOperator);
    }

    private CompletableFuture<Void> leaveBy(Supplier<CompletableFuture<Void>> procedure) {
        CompletableFuture<Void> left = loops.snapshotsGuard.newFuture();
        node.loop().execute(() -> startLeaving(procedure, left));
        watch.stopped().whenComplete((done, blocked) -> failIfBlocked(left, blocked));
        closed.whenComplete((ended, cause) -> completeAfterStop(left, cause));
        return left;
    }

    private void startLeaving(Supplier<CompletableFuture<Void>> procedure, CompletableFuture<Void> left) {
        procedure.get().whenComplete((done, failure) -> {
            if (failure != null) {
                left.completeExceptionally(failure);
            }
        });
    }

    /** @param blocked describes the application code that keeps the member from stopping; null if it has stopped */
    private void failIfBlocked(CompletableFuture<Void> left, @Nullable Throwable blocked) {
        if (blocked != null) {
            String outcome = lifecycle.hasLeft() ? "The member has left its cluster. " : "";
            left.completeExceptionally(new OutcomeUnknownException(outcome + Failures.messageOf(blocked)));
        }
    }

    private void completeAfterStop(CompletableFuture<Void> left, @Nullable Throwable cause) {
        if (lifecycle.hasLeft()) {
            left.complete(null);
        } else if (lifecycle.hasAskedToLeave()) {
            String message = Failures.withStopCause(
                    "The member was closed while leaving; it may or may not still belong to the cluster.", cause);
            OutcomeUnknownException unknown =
                    cause == null ? new OutcomeUnknownException(message) : new OutcomeUnknownException(message, cause);
            left.completeExceptionally(unknown);
        } else {
            left.completeExceptionally(Failures.closed("The member is closed: it did not leave.", cause));
        }
    }

    void close() {
        checkMayAwaitStop();
        tasks.close();
        watch.start();
        awaitCalls();
        if (archive != null) {
            archive.finish();
        }
        NodeOptions options = node.config().options();
        if ((options.leavesOnClose() || options.isEphemeral()) && !closed.isDone()) {
            tryToLeave(leaveTimeoutMs());
        }
        snapshotAndStop();
        awaitStop();
        loops.notifier.awaitLastNotifications();
    }

    private void awaitCalls() {
        CompletableFuture<?> finished = CompletableFuture.anyOf(finishCalls(), watch.stopped());
        long timeoutMs = TimeUnit.NANOSECONDS.toMillis(CallWindDown.TIMEOUT_NANOS) + MIN_STOP_TIMEOUT_MS;
        try {
            Interrupts.runUninterruptibly(() -> await(finished, timeoutMs, "The member's calls did not finish."));
        } catch (RaftException blocked) {
            // The wait for the stop reports what blocks the member.
        }
    }

    /** Returns a future that completes when the accepted calls have finished, or never if the member has stopped. */
    private CompletableFuture<Void> finishCalls() {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        node.loop().execute(() -> lifecycle.beginClosing().thenRun(() -> finished.complete(null)));
        return finished;
    }

    void closeAsync(boolean isEphemeral) {
        watch.start();
        boolean leaves = node.config().options().leavesOnClose() || isEphemeral;
        Runnable stop = isEphemeral ? () -> node.loop().execute(lifecycle::stopGracefully) : this::snapshotAndStop;
        finishCalls().thenRun(leaves ? () -> leaveAnd(stop) : stop);
    }

    private void leaveAnd(Runnable stop) {
        node.loop().schedule(TimeUnit.MILLISECONDS.toNanos(leaveTimeoutMs()), stop);
        leaveAsync().whenComplete((left, failure) -> stop.run());
    }

    private long leaveTimeoutMs() {
        return node.config().options().leavesOnClose()
                ? node.config().joinTimeoutMs()
                : 2L * node.config().electionTimeoutMs();
    }

    private void tryToLeave(long limitMs) {
        try {
            CompletableFuture<Void> left = leaveAsync();
            Interrupts.runUninterruptibly(() -> await(left, limitMs, "Leaving the cluster timed out."));
        } catch (RaftException e) {
            if (lifecycle.hasLeft()) {
                return; // only the shutdown is delayed
            }
            // The cluster is unreachable, or this is its last member and there is nothing to leave.
            boolean isExpected =
                    e instanceof NotDoneException || !node.config().options().leavesOnClose();
            node.log().log(
                    isExpected ? Level.INFO : Level.WARN,
                    null,
                    "This member could not leave its cluster before closing. If other members are running,"
                            + " remove it through one of them. Cause: {}",
                    e.getMessage());
        }
    }

    private void snapshotAndStop() {
        node.loop().execute(() -> lastSnapshot.take().thenRun(lifecycle::stopGracefully));
    }

    /** Throws if the calling thread is one that the shutdown needs, because waiting on it would deadlock. */
    private void checkMayAwaitStop() {
        if (!closed.isDone()) {
            loops.snapshotsGuard.check();
        }
    }

    void awaitStop() {
        watch.start();
        long minTimeoutMs = MIN_STOP_TIMEOUT_MS + node.config().electionTimeoutMs();
        long timeoutMs = Math.max(node.config().joinTimeoutMs(), minTimeoutMs);
        String onTimeout =
                "The member did not stop in time; a disk write may be hanging. Shutdown continues in the background.";
        Interrupts.runUninterruptibly(() -> await(watch.stopped(), timeoutMs, onTimeout));
    }

    private static void await(CompletableFuture<?> future, long timeoutMs, String onTimeout) {
        Futures.await(
                future,
                timeoutMs,
                () -> new OutcomeUnknownException(onTimeout),
                e -> new InterruptedOperationException(
                        "The thread was interrupted while waiting for the member to stop. Retrying is safe.", e));
    }
}
