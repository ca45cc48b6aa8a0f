package dev.pando.runtime;

import dev.pando.core.Ready;
import dev.pando.core.entry.Entries;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes the time of writes to the log, with their syncs. Owned by the writer's loop. */
final class WriteTimes {
    private final Loop writer;
    private final Latencies latencies;
    private final Recorder recorder;
    private long sinceNanos;
    private Recorder.@Nullable Write recorded;

    WriteTimes(Loop writer, Latencies latencies, Recorder recorder) {
        this.writer = writer;
        this.latencies = latencies;
        this.recorder = recorder;
    }

    void begins() {
        sinceNanos = writer.nanoTime();
        recorded = recorder.write();
    }

    void ended(List<Ready.Persist> persists) {
        long now = writer.nanoTime();
        latencies.record(now - sinceNanos, 1, now);
        if (recorded != null) {
            record(recorded, persists);
            recorded = null;
        }
    }

    private static void record(Recorder.Write write, List<Ready.Persist> persists) {
        long entries = 0;
        long bytes = 0;
        for (Ready.Persist persist : persists) {
            entries += persist.entries().size();
            bytes += Entries.bytesOf(persist.entries());
        }
        write.end(entries, bytes);
    }
}
