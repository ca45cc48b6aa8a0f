package dev.pando.cli.output;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.TerminalText;
import java.io.PrintStream;
import me.tongfei.progressbar.DelegatingProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.jspecify.annotations.Nullable;

/** A progress bar that is shown only on a terminal. Any thread may advance it. */
public final class Progress implements AutoCloseable {
    private static final int UPDATE_MS = 200;
    /** Fits an 80-column terminal. Querying the real width is too expensive for a progress bar. */
    private static final int WIDTH = 78;

    private final @Nullable ProgressBar bar;
    private final PrintStream err;
    private boolean ended;

    private Progress(@Nullable ProgressBar bar, PrintStream err) {
        this.bar = bar;
        this.err = err;
    }

    /**
     * Starts a progress bar that shows the speed and the remaining time.
     *
     * @param total the total count, or -1 if unknown
     * @param unit the label printed after the numbers
     * @param unitSize the count that makes one unit
     */
    public static Progress of(CliContext environment, String task, long total, String unit, long unitSize) {
        if (!environment.terminal()) {
            return new Progress(null, environment.err());
        }
        ProgressBar bar = builder(environment, task, total)
                .setUnit(unit, unitSize)
                .showSpeed()
                .build();
        return new Progress(bar, environment.err());
    }

    /** Starts a progress bar that shows a {@link #note} instead of the speed and the remaining time. */
    public static Progress withNote(CliContext environment, String task, long total, String unit) {
        if (!environment.terminal()) {
            return new Progress(null, environment.err());
        }
        ProgressBar bar =
                builder(environment, task, total).setUnit(unit, 1).hideEta().build();
        return new Progress(bar, environment.err());
    }

    /** Returns a progress bar that is never shown. */
    public static Progress none(CliContext environment) {
        return new Progress(null, environment.err());
    }

    private static ProgressBarBuilder builder(CliContext environment, String task, long total) {
        return new ProgressBarBuilder()
                .setTaskName(task)
                .setInitialMax(total)
                .setStyle(ProgressBarStyle.ASCII)
                .setUpdateIntervalMillis(UPDATE_MS)
                .setConsumer(new DelegatingProgressBarConsumer(line -> overwrite(environment, line), WIDTH));
    }

    /** Prints a line over the progress bar, if one is shown. The bar is redrawn below it. */
    public static void println(CliContext environment, String line) {
        if (environment.terminal()) {
            environment.unescapedErr().println("\r" + padded(TerminalText.escapeControls(line)));
        } else {
            environment.err().println(line);
        }
    }

    /** Erases the bar before writing to standard output, which may be the same terminal. The bar is redrawn below. */
    public static void clear(CliContext environment) {
        if (environment.terminal()) {
            environment.unescapedErr().print("\r" + padded("") + "\r");
        }
    }

    /** Shows a message next to the bar, replacing the previous one. */
    public void note(String text) {
        if (bar != null) {
            bar.setExtraMessage(text);
        }
    }

    /** Updates the total, for tasks whose total grows. */
    public void total(long total) {
        if (bar != null) {
            bar.maxHint(total);
        }
    }

    public void stepTo(long value) {
        if (bar != null) {
            bar.stepTo(value);
        }
    }

    public void step() {
        if (bar != null) {
            bar.step();
        }
    }

    /** Stops updating the bar and moves to the next line. Idempotent. */
    public void end() {
        if (bar != null && !ended) {
            ended = true;
            bar.close();
            err.println();
        }
    }

    @Override
    public void close() {
        end();
    }

    private static void overwrite(CliContext environment, String line) {
        environment.unescapedErr().print("\r" + padded(TerminalText.escapeControls(line)));
    }

    private static String padded(String line) {
        return line + " ".repeat(Math.max(0, WIDTH - line.length()));
    }
}
