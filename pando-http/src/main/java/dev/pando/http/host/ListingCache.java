package dev.pando.http.host;

import dev.pando.GroupListing;
import dev.pando.internal.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Listing all groups is expensive, because it asks every host for every replica, and each open web console polls for
 * it. This cache runs one listing at a time and shares the result. The more groups a result has, the longer it is
 * reused. Thread-safe; never blocks.
 */
final class ListingCache {
    private static final long MIN_FRESH_MS = 2_000;
    private static final long FRESH_MS_PER_GROUP = 3;

    private final Supplier<CompletableFuture<GroupListing>> list;
    private final long maxWaitMs;
    private final LongSupplier nanoTime;

    // Guarded by this.

    /** Null until the first listing has ended. */
    private @Nullable Result latest;

    /** Null unless a listing is in flight. Completes with that listing, or after the maximum wait. */
    private @Nullable CompletableFuture<Result> awaited;

    /**
     * The outcome of one listing.
     *
     * @param problem why the listing is null; otherwise empty
     */
    record Result(@Nullable GroupListing listing, String problem, long endedNanos) {
        static Result absent(String problem) {
            return new Result(null, problem, 0);
        }

        long ageMs(long nowNanos) {
            return TimeUnit.NANOSECONDS.toMillis(nowNanos - endedNanos);
        }

        private boolean isFresh(long nowNanos) {
            int groups = listing == null ? 0 : listing.groups().size();
            return ageMs(nowNanos) < Math.max(MIN_FRESH_MS, groups * FRESH_MS_PER_GROUP);
        }
    }

    /** @param maxWaitMs how long a listing may take before callers get the previous result instead */
    ListingCache(Supplier<CompletableFuture<GroupListing>> list, long maxWaitMs, LongSupplier nanoTime) {
        this.list = list;
        this.maxWaitMs = maxWaitMs;
        this.nanoTime = nanoTime;
    }

    /** Returns a recent result, or starts a listing unless one is in flight. The future never fails. */
    synchronized CompletableFuture<Result> get() {
        if (awaited != null) {
            return awaited;
        }
        if (latest != null && latest.isFresh(nanoTime.getAsLong())) {
            return CompletableFuture.completedFuture(latest);
        }
        Result previous = latest == null ? Result.absent("Some hosts have yet to respond.") : latest;
        CompletableFuture<GroupListing> started = list.get();
        CompletableFuture<Result> next = new CompletableFuture<>();
        next.completeOnTimeout(previous, maxWaitMs, TimeUnit.MILLISECONDS);
        awaited = next;
        CompletableFuture<?> unused = started.handle(this::store).thenAccept(next::complete);
        return next;
    }

    private synchronized Result store(@Nullable GroupListing listing, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        awaited = null;
        String problem = cause == null ? "" : Failures.messageOf(cause);
        latest = new Result(listing, problem, nanoTime.getAsLong());
        return latest;
    }
}
