package dev.pando.http.status;

import dev.pando.Status;
import dev.pando.http.access.Rights;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.request.Format;
import dev.pando.http.streams.StreamingResponse;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/** Fetches the cluster status, and shares one request among concurrent callers. Thread-safe. */
public final class StatusCache {
    /** Callers within this interval share one result. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ServerContext service;
    private final CoalescedRequest<Status> recent;

    public StatusCache(ServerContext service) {
        this.service = service;
        this.recent = new CoalescedRequest<>(service.member()::clusterStatus, FRESH_NANOS, service.nanoTime());
    }

    /** Streams the cluster status to one client at a fixed interval. A slow client receives only the latest status. */
    public final class Watch implements StreamingResponse.Source {
        private final long everyMs;
        private final Rights rights;
        private @Nullable StreamingResponse outflow;

        // Guarded by this.
        private @Nullable Status ready;
        private Scheduler.@Nullable Task timer;
        private boolean isEnded;

        public Watch(long everyMs, Rights rights) {
            this.rights = rights;
            this.everyMs = everyMs;
        }

        public void begin(StreamingResponse to) {
            outflow = to;
            to.begin();
            poll();
        }

        private void poll() {
            CompletableFuture<?> unused = recent.get()
                    .whenCompleteAsync(
                            (status, failure) -> {
                                synchronized (this) {
                                    if (isEnded) {
                                        return;
                                    }
                                    ready = status;
                                    timer = service.scheduler().schedule(this::poll, everyMs, TimeUnit.MILLISECONDS);
                                }
                                Objects.requireNonNull(outflow).iterate();
                            },
                            service.executor());
        }

        @Override
        public synchronized StreamingResponse.@Nullable Chunk next() {
            Status status = ready;
            if (status == null) {
                return null;
            }
            ready = null;
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            Format.EVENTS.write(out, 0, Json.bytes(StatusJson.status(status, service, rights)));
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
