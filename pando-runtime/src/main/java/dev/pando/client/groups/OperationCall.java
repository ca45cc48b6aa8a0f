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

/**
 * Follows one operation of the fleet, such as a drain, to its end, and reports its progress to the application. Blocks
 * the calling thread, on which the listeners run too.
 *
 * <p>An operation is identified by a <em>reference</em>. The client that submits it uses a random negative
 * <em>token</em>, which makes retries safe. Any other client is an observer, and uses the id that the fleet has
 * assigned, which is never negative.
 */
final class OperationCall {

    private final FleetClient client;
    private final Consumer<Fleet.Operation> listener;

    /** Receives each completed step, and the number of steps left. */
    private final ObjIntConsumer<RebalanceReport.Step> onStep;

    private final List<RebalanceReport.Step> steps = new ArrayList<>();

    /** The state that the listener received last; null before the first response. */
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

    /** Submits an operation and follows it. Returns its result, or throws its failure. */
    Progress run(Goal goal) {
        long token = client.ids.nextLong() | Long.MIN_VALUE; // sets the sign bit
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

    /**
     * Polls an operation until it ends, and returns its last state.
     *
     * @param blockedNanos how long the operation may report an obstacle before the call gives up
     */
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
            }
            boolean isBlocked = !operation.message().isEmpty();
            if (!isBlocked) {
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

    /** Passes the new steps to the application. If its callback throws, the operation is cancelled. */
    private void report(long reference, Progress progress) {
        int left = progress.remaining() + progress.steps().size();
        try {
            for (RebalanceReport.Step step : progress.steps()) {
                steps.add(step);
                left--;
                onStep.accept(step, left);
            }
        } catch (Throwable e) {
            await(Async.succeeds(client.commit(new Command.Cancel(reference))));
            throw e;
        }
    }

    private String continues(String reason) {
        String subject = seen == null ? "The operation" : "Operation " + seen.id();
        return reason + " " + subject + " continues. " + Remedy.FOLLOW_OR_CANCEL.text();
    }
}
