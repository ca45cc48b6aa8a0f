package dev.pando.client.groups;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The requests that were still in flight when their call threw, for example after an interrupt. The next call waits for
 * them, so that it does not plan from a listing that lacks their effects. Thread-safe.
 */
final class AbandonedRequests {
    /** A slower request, such as a join that copies much data, normally appears in its host's listing by then. */
    private static final long MAX_WAIT_MS = 3_000;

    private final HostAccess hosts;

    /** By request id. */
    private final Map<Long, CompletableFuture<?>> pending = new ConcurrentHashMap<>();

    AbandonedRequests(HostAccess hosts) {
        this.hosts = hosts;
    }

    void add(long id, CompletableFuture<?> request) {
        pending.put(id, request);
        CompletableFuture<?> unused = request.whenComplete((done, failure) -> pending.remove(id));
    }

    /** Completes when the pending requests have completed, or at the timeout. Later calls do not wait for them again. */
    CompletableFuture<?> whenDoneOrTimedOut() {
        Map<Long, CompletableFuture<?>> requests = Map.copyOf(pending);
        if (requests.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<?> all = CompletableFuture.allOf(requests.values().toArray(CompletableFuture<?>[]::new));
        return CompletableFuture.anyOf(all, hosts.after(MAX_WAIT_MS)).handle((first, failure) -> {
            requests.keySet().forEach(pending::remove);
            return true;
        });
    }
}
