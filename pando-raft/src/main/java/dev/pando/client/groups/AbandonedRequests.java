package dev.pando.client.groups;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The requests that were in flight when their call ended, for example by an interrupt. A survey could overtake them, and
 * the next plan would then conflict with them. Thread-safe.
 */
final class AbandonedRequests {
    /** A request that takes longer, such as a large join, already shows in its host's listing. */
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

    /** Returns a future that completes when the requests have ended or the wait is over. It then forgets them. */
    CompletableFuture<?> ended() {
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
