package dev.pando.runtime.local;

import dev.pando.OutcomeUnknownException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.Futures;
import dev.pando.internal.format.Postponement;
import dev.pando.internal.format.Remedy;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.statemachine.SkipHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that fails on an entry halts. The application can end the halt by skipping the entry, or by
 * postponing the deadline that failed at it. This record implements those calls for {@link LocalMember}: it checks them
 * on the caller's thread, and passes them to the {@link SkipHandler} on the node's loop. Called by any thread.
 */
record HaltCalls(NodeContext node, SkipHandler skips, MemberLoops loops, MemberCloser closer) {
    CompletableFuture<Void> skip(long index, boolean isForced) {
        WitnessCalls.requireFullMember(node, "skip an entry");
        String obstacle = skips.obstacle(Remedy.SKIP, index, isForced);
        if (obstacle != null) {
            throw new IllegalArgumentException("Cannot skip entry " + index + ": " + obstacle);
        }
        return runOnNode(() -> skips.skip(index, isForced));
    }

    CompletableFuture<Void> postpone(long index, Duration delay) {
        long delayMs = Postponement.toDelayMs(delay);
        WitnessCalls.requireFullMember(node, "postpone a deadline");
        String obstacle = skips.obstacle(Remedy.POSTPONE_DEADLINE, index, /* isForced= */ false);
        if (obstacle != null) {
            throw new IllegalArgumentException("Cannot postpone a deadline at entry " + index + ": " + obstacle);
        }
        return runOnNode(() -> skips.postpone(index, delayMs));
    }

    void await(CompletableFuture<Void> request) {
        Futures.await(
                request,
                2 * node.config().appendTimeoutMs(),
                () -> new OutcomeUnknownException("The request timed out, and may still take effect. Check the status,"
                        + " and retry if the state machines are still halted."),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting; the request may still take effect.", e));
    }

    private CompletableFuture<Void> runOnNode(Supplier<CompletableFuture<String>> request) {
        CompletableFuture<Void> done = loops.guard.newFuture();
        closer.failOnStop(
                done,
                cause -> new OutcomeUnknownException(Failures.withStopCause(
                        "The member was closed before the request completed; it may still take effect.", cause)));
        node.loop().execute(() -> {
            CompletableFuture<String> outcome = request.get();
            outcome.whenComplete((message, failure) -> completeOnCallbackLoop(done, failure));
        });
        return done;
    }

    /** Keeps the application's continuations off the node's loop. */
    private void completeOnCallbackLoop(CompletableFuture<Void> done, @Nullable Throwable failure) {
        loops.callbacks.execute(() -> Futures.complete(done, null, failure));
    }
}
