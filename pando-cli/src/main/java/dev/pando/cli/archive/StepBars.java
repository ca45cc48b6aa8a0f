package dev.pando.cli.archive;

import dev.pando.Archive;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import java.util.concurrent.TimeUnit;

/** Shows one progress bar for each step of reading an archive. Without a terminal, a long step prints lines. */
final class StepBars implements Archive.Progress, AutoCloseable {
    private static final long MB = 1_000_000;
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final CliContext environment;
    private String step = "";
    private Progress bar;
    private long lineNanos = System.nanoTime();

    StepBars(CliContext environment) {
        this.environment = environment;
        this.bar = Progress.none(environment);
    }

    @Override
    public void update(String current, long doneBytes, long totalBytes) {
        if (!current.equals(step)) {
            bar.close();
            step = current;
            lineNanos = System.nanoTime();
            bar = Progress.of(environment, current, totalBytes, " MB", MB);
        }
        bar.stepTo(doneBytes);
        long nowNanos = System.nanoTime();
        if (!environment.terminal() && nowNanos - lineNanos >= LINE_NANOS) {
            lineNanos = nowNanos;
            String share = totalBytes <= 0 ? "" : ": " + doneBytes / MB + " of " + totalBytes / MB + " MB";
            environment.err().println(current + share);
        }
    }

    @Override
    public void close() {
        bar.close();
    }
}
