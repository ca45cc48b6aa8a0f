package dev.pando.lab.process;

import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import java.time.Duration;
import java.util.Locale;

/** Prints a command's progress messages, each prefixed with the elapsed time. */
public final class ProgressLog {
    private final CliContext environment;
    private final long startNs = System.nanoTime();

    public ProgressLog(CliContext environment) {
        this.environment = environment;
    }

    public Duration sinceStart() {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    @SuppressWarnings("AnnotateFormatMethod") // this module does not depend on Error Prone's annotations
    public void print(String format, Object... values) {
        String text = String.format(Locale.ROOT, format, values);
        String line = String.format(Locale.ROOT, "%6.1f s  %s", sinceStart().toMillis() / 1000.0, text);
        Progress.println(environment, line);
    }
}
