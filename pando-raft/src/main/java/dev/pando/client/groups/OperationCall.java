package dev.pando.client.groups;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.Fleet;
import dev.pando.InterruptedOperationException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.RebalanceReport;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.host.fleet.metadata.Remedy;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.Interrupts;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.loop.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Submits an operation, or takes a recorded one, and follows it to its end. Blocks the calling thread. */
final class OperationCall {

    private final FleetClient client;
    private final Consumer<Fleet.Operation> listener;
    private final ObjIntConsumer<RebalanceReport.Step> onStep;
    private final List<RebalanceReport.Step> steps = new ArrayList<>();
    private Fleet.@Nullable Operation seen;

    OperationCall(FleetClient client, Consumer<Fleet.Operation> listener, ObjIntConsumer<RebalanceReport.Step> onStep) {
        this.client = client;
        this.listener = listener;
        this.onStep = onStep;
    }

    /** Waits without a timeout, because each request has its own. */
    static <T> T await(CompletableFuture<T> future) {
        return Futures.await(
                future,
                Long.MAX_VALUE,
                () -> new NoLeaderException("The hosts did not respond."),
                e -> new InterruptedOperationException("The thread was interrupted while waiting for the hosts.", e));
    }

    /** Like {@link #await}, for a request that may take effect although the wait ends. */
    static <T> T awaitChange(CompletableFuture<T> future) {
        try {
            return await(future);
        } catch (InterruptedOperationException | ClosedException e) {
            throw new OutcomeUnknownException(
                    Failures.messageOf(e) + " The change may still take effect. List the groups and operations to see.",
                    e);
        }
    }

    List<RebalanceReport.Step> steps() {
        return steps;
    }

    /** Returns the operation's result, or throws its failure. */
    Progress run(Goal goal) {
        long token = client.ids.nextLong() | Long.MIN_VALUE;
        awaitChange(client.commit(new Command.Submit(token, goal)));
        Request.Update end = follow(token, client.timeoutNanos);
        Progress result = end.progress();
        return switch (result.state()) {
            case FAILED -> throw QueryFailures.recreate("The operation", result.exception(), result.message(), 0);
            case CANCELLED ->
                throw new NotDoneException(
                        "Operation " + end.operation().id() + " was cancelled. Its completed steps stay in effect.");
            default -> result;
        };
    }

    /** @param blockedNanos how long the operation may wait for an obstacle before the call gives up */
    Request.Update follow(long reference, long blockedNanos) {
        long activeNanos = client.async.loop().nanoTime();
        while (true) {
            Request.Update update = next(reference);
            Fleet.Operation operation = update.operation();
            if (!operation.equals(seen)) {
                seen = operation;
                listener.accept(operation);
            }
            report(reference, update.progress());
            if (operation.state() != Fleet.Operation.State.RUNNING) {
                return update;
            } else if (operation.message().isEmpty()) {
                activeNanos = client.async.loop().nanoTime();
            } else if (client.elapsed(activeNanos) > blockedNanos) {
                throw new OutcomeUnknownException(continues(operation.message()));
            }
        }
    }

    private Request.Update next(long reference) {
        try {
            Interrupts.check("the operation ended");
            return await(client.follow(new Request.Follow(reference, Optional.ofNullable(seen), steps.size())));
        } catch (RaftException e) {
            boolean isObserver = reference >= 0;
            if (isObserver && (seen == null || e instanceof AccessDeniedException)) {
                throw e;
            }
            throw new OutcomeUnknownException(continues(Failures.messageOf(e)), e);
        }
    }

    private void report(long reference, Progress progress) {
        int left = progress.remaining() + progress.steps().size();
        try {
            for (RebalanceReport.Step step : progress.steps()) {
                steps.add(step);
                onStep.accept(step, --left);
            }
        } catch (Throwable e) {
            await(Async.succeeds(client.commit(new Command.Cancel(reference))));
            throw e;
        }
    }

    private String continues(String reason) {
        return reason + (seen == null ? " The operation" : " Operation " + seen.id()) + " continues. "
                + Remedy.FOLLOW_OR_CANCEL.text();
    }
}
