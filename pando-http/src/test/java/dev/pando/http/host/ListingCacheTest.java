package dev.pando.http.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.GroupListing;
import dev.pando.http.host.ListingCache.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The test sets the cache's clock, and completes each listing that the cache requests. */
final class ListingCacheTest {
    private static final long MIN_FRESH_MS = 2_000;
    private static final long FRESH_MS_PER_GROUP = 3;
    private static final int MANY_GROUPS = 10_000;
    private static final long MINUTE_MS = 60_000;

    private final List<CompletableFuture<GroupListing>> requests = new ArrayList<>();
    private long nowMs;

    @Test
    void callersShareOneListingForLongerTheMoreGroupsItHas() {
        ListingCache cache = cache(MINUTE_MS);
        List<CompletableFuture<Result>> callers =
                Stream.generate(cache::get).limit(100).toList();
        nowMs = 5_000;
        requests.get(0).complete(listing(1));

        assertThat(callers).map(caller -> caller.join().listing()).containsOnly(listing(1));
        long smallExpiresMs = nowMs + MIN_FRESH_MS;
        assertThat(requestsAt(cache, smallExpiresMs - 1)).isEqualTo(1);
        assertThat(requestsAt(cache, smallExpiresMs)).isEqualTo(2);

        requests.get(1).complete(listing(MANY_GROUPS));
        long largeExpiresMs = nowMs + MANY_GROUPS * FRESH_MS_PER_GROUP;
        assertThat(requestsAt(cache, largeExpiresMs - 1)).isEqualTo(2);
        assertThat(requestsAt(cache, largeExpiresMs)).isEqualTo(3);
    }

    @Test
    void callersOfASlowListingGetThePreviousResultAndStartNoOther() {
        ListingCache cache = cache(/* maxWaitMs= */ 0);
        assertThat(cache.get().join().problem()).isEqualTo("Some hosts have yet to respond.");
        requests.get(0).complete(listing(1));
        nowMs = MIN_FRESH_MS;

        assertThat(cache.get().join()).isEqualTo(new Result(listing(1), "", 0));
        assertThat(requestsAt(cache, MINUTE_MS)).isEqualTo(2);
        requests.get(1).complete(listing(2));
        assertThat(cache.get().join().listing()).isEqualTo(listing(2));
    }

    @Test
    void aFailureIsReportedAndRetriedAtTheSameRate() {
        ListingCache cache = cache(MINUTE_MS);
        CompletableFuture<Result> first = cache.get();
        requests.get(0).completeExceptionally(new CompletionException(new IllegalStateException("Rejected.")));

        assertThat(first.join()).isEqualTo(Result.absent("Rejected."));
        assertThat(requestsAt(cache, MIN_FRESH_MS - 1)).isEqualTo(1);
        assertThat(requestsAt(cache, MIN_FRESH_MS)).isEqualTo(2);
    }

    private ListingCache cache(long maxWaitMs) {
        return new ListingCache(this::request, maxWaitMs, () -> TimeUnit.MILLISECONDS.toNanos(nowMs));
    }

    private CompletableFuture<GroupListing> request() {
        CompletableFuture<GroupListing> request = new CompletableFuture<>();
        requests.add(request);
        return request;
    }

    /** Calls the cache at the given time, and returns how many listings it has requested so far. */
    private int requestsAt(ListingCache cache, long timeMs) {
        nowMs = timeMs;
        CompletableFuture<Result> unused = cache.get();
        return requests.size();
    }

    private static GroupListing listing(int groups) {
        GroupListing.Group group = new GroupListing.Group(
                "g", Optional.empty(), Optional.empty(), 0, 0, List.of(), "", /* isOrphan= */ false);
        return new GroupListing(
                Collections.nCopies(groups, group), List.of(), Optional.empty(), List.of(), /* isFiltered= */ false);
    }
}
