package dev.pando.lab.chaos;

import dev.pando.cli.output.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Collects a chaos run's client calls as they complete, and writes each to the {@code --history} file. Thread-safe. */
final class Calls {
    private final List<Call> calls = new ArrayList<>();
    private final LongSupplier clockNs;
    private final Writer lines;
    private final long startNs;
    /** When the latest write was acknowledged. */
    private long acknowledgedNs;

    /**
     * Starts the run's clock.
     *
     * @param lines receives one line per call
     * @param clockNs a clock like {@link System#nanoTime}
     */
    Calls(Writer lines, LongSupplier clockNs) {
        this.lines = lines;
        this.clockNs = clockNs;
        this.startNs = clockNs.getAsLong();
    }

    /** Time since the start of the run. */
    long nowNs() {
        return clockNs.getAsLong() - startNs;
    }

    /** @throws UncheckedIOException if the history line cannot be written */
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

    /** The completed calls, in completion order. */
    synchronized <C extends Call> List<C> ended(Class<C> kind) {
        return calls.stream().map(kind::cast).toList();
    }

    /** Whether a write was acknowledged after the given time. */
    synchronized boolean hasAcknowledgedSince(long ns) {
        return acknowledgedNs > ns;
    }
}
