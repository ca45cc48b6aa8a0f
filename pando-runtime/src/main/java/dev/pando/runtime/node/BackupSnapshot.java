package dev.pando.runtime.node;

import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes a snapshot before a backup, so that the release that restores the backup applies no command again. As with a
 * {@link ClosingSnapshot}, only state machines that replay the application's code need one, and the log stays in place.
 * Runs on the node's event loop.
 */
final class BackupSnapshot {
    /** Shorter than the CLI's default timeout for the backup's first response. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final NodeContext node;
    private final @Nullable StateMachineRunner machines;
    private final BooleanSupplier mayBeWrong;

    /** @param mayBeWrong whether the member's results are unconfirmed or in dispute */
    BackupSnapshot(NodeContext node, @Nullable StateMachineRunner machines, BooleanSupplier mayBeWrong) {
        this.node = node;
        this.machines = machines;
        this.mayBeWrong = mayBeWrong;
    }

    /** Runs a task on the node's loop once the snapshot is taken, is not needed, has failed or has timed out. */
    void take(Runnable then) {
        StateMachineRunner runner = machines;
        if (runner == null || !canTake(runner)) {
            then.run();
            return;
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<?> _ = ended.thenRun(() -> node.loop().execute(then));
        node.loop().schedule(TIMEOUT_NANOS, () -> giveUp(ended));
        takeOnceApplied(runner, node.core().possiblyCommittedIndex(), ended);
    }

    private boolean canTake(StateMachineRunner runner) {
        return runner.snapshots().runsApplicationInReplay()
                && runner.stuck().problem() == null
                && !mayBeWrong.getAsBoolean();
    }

    private void takeOnceApplied(StateMachineRunner runner, long index, CompletableFuture<Void> ended) {
        if (ended.isDone() || node.isStopped() || !canTake(runner)) {
            ended.complete(null);
        } else if (runner.appliedIndex() < index) {
            node.loop().schedule(POLL_NANOS, () -> takeOnceApplied(runner, index, ended));
        } else {
            CompletableFuture<?> _ =
                    runner.snapshots().takeBeforeReplay().whenComplete((taken, failure) -> ended.complete(null));
        }
    }

    private void giveUp(CompletableFuture<Void> ended) {
        if (!ended.isDone()) {
            String message = "A backup continues without a new snapshot, because that has taken more than {} s. Restore"
                    + " it with this release of your application.";
            node.log().warn(message, TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS));
            ended.complete(null);
        }
    }
}
