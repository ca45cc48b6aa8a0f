package dev.pando.http;

import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/** Fetches the cluster status, and shares one request among concurrent callers. Thread-safe. */
final class StatusCache {
    /** Callers within this interval share one result. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ServerContext service;
    private final CoalescedRequest<byte[]> recentJson;

    StatusCache(ServerContext service) {
        this.service = service;
        this.recentJson = new CoalescedRequest<>(this::fetchJson, FRESH_NANOS, service.nanoTime());
    }

    /** Fetches the status as JSON, bypassing the cache. */
    CompletableFuture<byte[]> fetchJson() {
        return service.member().clusterStatus().thenApply(status -> Json.bytes(StatusJson.status(status, service)));
    }

    /** Streams the cluster status to one client at a fixed interval. A slow client receives only the latest status. */
    final class Watch implements StreamingResponse.Source {
        private final long everyMs;
        private @Nullable StreamingResponse outflow;

        // Guarded by this.
        private byte @Nullable [] ready;
        private Scheduler.@Nullable Task timer;
        private boolean isEnded;

        Watch(long everyMs) {
            this.everyMs = everyMs;
        }

        void begin(StreamingResponse to) {
            outflow = to;
            to.begin();
            poll();
        }

        private void poll() {
            CompletableFuture<?> unused = recentJson.get().whenComplete((status, failure) -> {
                synchronized (this) {
                    if (isEnded) {
                        return;
                    }
                    ready = status;
                    timer = service.scheduler().schedule(this::poll, everyMs, TimeUnit.MILLISECONDS);
                }
                Objects.requireNonNull(outflow).iterate();
            });
        }

        @Override
        public synchronized StreamingResponse.@Nullable Chunk next() {
            byte[] status = ready;
            if (status == null) {
                return null;
            }
            ready = null;
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            Format.EVENTS.write(out, 0, status);
            return StreamingResponse.Chunk.of(out.toByteArray());
        }

        @Override
        public synchronized void ended() {
            isEnded = true;
            Scheduler.Task next = timer;
            if (next != null) {
                next.cancel();
            }
        }
    }
}
