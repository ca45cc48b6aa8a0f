package dev.pando.cli.lab.chaos;

import dev.pando.cli.output.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** All calls of a run, as they end, also written down line by line. For any threads. */
final class Calls {
    private final List<Call> calls = new ArrayList<>();
    private final LongSupplier clockNs;
    private final Writer lines;
    private final long startNs;
    /** When the last write was. */
    private long acknowledgedNs;

    /**
     * The run begins now.
     *
     * @param lines gets a line for each call
     * @param clockNs as {@link System#nanoTime}
     */
    Calls(Writer lines, LongSupplier clockNs) {
        this.lines = lines;
        this.clockNs = clockNs;
        this.startNs = clockNs.getAsLong();
    }

    /** Since the run began. */
    long nowNs() {
        return clockNs.getAsLong() - startNs;
    }

    /** @throws UncheckedIOException if its line can't be written */
    synchronized void add(Call call) {
        calls.add(call);
        if (call.isAcknowledgedWrite()) {
            acknowledgedNs = Math.max(acknowledgedNs, call.endNs());
        }
        try {
            lines.write(Json.line(call.json()) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Those that have ended, in the order in which they did. */
    synchronized <C extends Call> List<C> ended(Class<C> kind) {
        return calls.stream().map(kind::cast).toList();
    }

    /** Whether a write was acknowledged after a moment. */
    synchronized boolean hasAcknowledgedSince(long ns) {
        return acknowledgedNs > ns;
    }
}
