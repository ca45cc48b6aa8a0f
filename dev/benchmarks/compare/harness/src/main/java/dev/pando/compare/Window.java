package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;

/** The resources that this process uses during one measurement. */
final class Window {
    private final Probe probe;
    private final Path data;
    private final long allocated;
    private final long device;
    private final long gc = Probe.gcMillis();
    private final long compile = Probe.compileMillis();
    private final ThreadTimes threads = new ThreadTimes();
    private final long cpu;
    private final long began;

    /** Starts the window. */
    Window(Probe probe, Path data) {
        this.probe = probe;
        this.data = data;
        Probe.resetPeakRss();
        this.allocated = probe.allocatedBytes();
        this.device = Probe.deviceBytes(data);
        this.cpu = Probe.cpuNanos();
        this.began = System.nanoTime();
    }

    /** Ends the window, in which the given number of entries was acknowledged. */
    void end(long entries, ObjectNode figures) {
        double seconds = (System.nanoTime() - began) / 1e9;
        double cpuSeconds = (Probe.cpuNanos() - cpu) / 1e9;
        double allocatedBytes = probe.allocatedBytes() - allocated;
        double deviceBytes = Probe.deviceBytes(data) - device;
        long each = Math.max(1, entries);
        figures.put("seconds", Json.round(seconds, 3))
                .put("entries", entries)
                .put("throughput", Json.round(entries / seconds, 1))
                .put("cpu_us_per_entry", Json.round(cpuSeconds * 1e6 / each, 3))
                .put("alloc_bytes_per_entry", Json.round(allocatedBytes / each, 1))
                .put("gc_ms", Probe.gcMillis() - gc)
                .put("jit_ms", Probe.compileMillis() - compile)
                .put("peak_rss_mb", Probe.peakRssMb());
        threads.into(figures, each);
        if (device >= 0) {
            figures.put("device_bytes_per_entry", Json.round(deviceBytes / each, 1));
        }
    }
}
