package dev.pando.lab.bench;

import dev.pando.CompactionPolicy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A compaction policy that triggers a state machine snapshot on request and times it. A policy is not consulted while a
 * snapshot is in progress, and is consulted again as soon as there is an entry to apply. The timing is therefore
 * accurate only under continuous load.
 */
final class SnapshotTrigger implements CompactionPolicy {
    private @Nullable CompletableFuture<Measurement> wanted;
    private @Nullable CompletableFuture<Measurement> inFlight;
    private long beganNs;

    /**
     * A completed snapshot.
     *
     * @param bytes the size of its file
     */
    record Measurement(Duration time, long bytes) {}

    /** Requests a snapshot; the future completes when it is written. Only one request may be pending. */
    synchronized CompletableFuture<Measurement> take() {
        CompletableFuture<Measurement> future = new CompletableFuture<>();
        wanted = future;
        return future;
    }

    @Override
    public synchronized boolean isDue(Situation situation) {
        CompletableFuture<Measurement> ended = inFlight;
        if (ended != null) {
            inFlight = null;
            ended.complete(new Measurement(Duration.ofNanos(System.nanoTime() - beganNs), situation.snapshotBytes()));
        }
        CompletableFuture<Measurement> next = wanted;
        if (next == null) {
            return false;
        }
        wanted = null;
        inFlight = next;
        beganNs = System.nanoTime();
        return true;
    }
}
