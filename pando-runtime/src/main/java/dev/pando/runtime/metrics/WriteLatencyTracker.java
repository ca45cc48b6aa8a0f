package dev.pando.runtime.metrics;

import dev.pando.core.Ready;
import dev.pando.core.entry.Entries;
import dev.pando.internal.loop.EventLoop;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Times writes to the Raft log, including their fsyncs. Runs on the writer loop. */
public final class WriteLatencyTracker {
    private final EventLoop writer;
    private final LatencyHistogram latencies;
    private final EventRecorder recorder;
    private long sinceNanos;
    private EventRecorder.@Nullable Write recorded;

    public WriteLatencyTracker(EventLoop writer, LatencyHistogram latencies, EventRecorder recorder) {
        this.writer = writer;
        this.latencies = latencies;
        this.recorder = recorder;
    }

    public void begins() {
        sinceNanos = writer.nanoTime();
        recorded = recorder.write();
    }

    public void ended(List<Ready.Persist> persists) {
        long now = writer.nanoTime();
        latencies.record(now - sinceNanos, 1, now);
        if (recorded != null) {
            record(recorded, persists);
            recorded = null;
        }
    }

    private static void record(EventRecorder.Write write, List<Ready.Persist> persists) {
        long entries = 0;
        long bytes = 0;
        for (Ready.Persist persist : persists) {
            entries += persist.entries().size();
            bytes += Entries.bytesOf(persist.entries());
        }
        write.end(entries, bytes);
    }
}
