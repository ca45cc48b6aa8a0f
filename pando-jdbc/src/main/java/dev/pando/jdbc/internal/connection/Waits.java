package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Chain;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for calls to the cluster, and turns their failures into SQL's errors. Stateless. */
final class Waits {
    private Waits() {}

    /**
     * Waits for a call that commits nothing of the waiting transaction.
     *
     * @throws SQLException if the call fails or times out. The call continues, because others may share it
     */
    static <T> T await(CompletableFuture<T> call, Duration timeout) throws SQLException {
        try {
            return call.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw Errors.interrupted("the cluster", e);
        } catch (TimeoutException e) {
            throw Errors.unavailable(noResponse(timeout), e);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            throw Errors.unavailable(String.valueOf(cause.getMessage()), cause);
        }
    }

    /** Returns whether the leader has accepted other transactions' commits. A failed call counts as a rejection. */
    static boolean awaitPending(Chain chain, Duration timeout) throws SQLException {
        return await(chain.isAccepted().exceptionally(failure -> false), timeout.plus(chain.replayTime()));
    }

    /** Returns whether the leader has accepted the transaction's own commit. */
    static boolean awaitCommit(CompletableFuture<Boolean> decision, Duration timeout) throws SQLException {
        try {
            return decision.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            // Later transactions may build on the commit, so it continues.
            CompletableFuture<?> unused = decision.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
            throw Errors.outcomeUnknown("Its thread was interrupted.", e);
        } catch (TimeoutException e) {
            decision.cancel(false);
            throw Errors.outcomeUnknown(noResponse(timeout), e);
        } catch (ExecutionException e) {
            throw Errors.ofCommit(Objects.requireNonNull(e.getCause()));
        }
    }

    /** Returns once a call has ended in any way, or the time has passed. */
    static void awaitBriefly(CompletableFuture<?> call, Duration time) {
        try {
            call.get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The caller waits for the call again, and then handles its failure.
        }
    }

    private static String noResponse(Duration timeout) {
        return "The cluster has not responded within " + timeout.toMillis() + " ms. Check that a majority of the"
                + " members is running, and that this one is not lagging.";
    }
}
