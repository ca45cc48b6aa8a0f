package dev.pando.lab.sim;

import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.support.CheckedOptions;
import java.math.BigDecimal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Command-line options that select the random seeds to simulate. */
final class SeedOptions extends CheckedOptions {
    private static final long DEFAULT_SEEDS = 100;
    private static final BigDecimal MAX_MINUTES = BigDecimal.valueOf(60L * 24 * 365);

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "Number of consecutive seeds to run. Default: 100, or 1 if --seed is given.")
    private @Nullable Long seeds;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "First seed; on its own, the only seed to run. Default: 1.")
    private @Nullable Long seed;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            converter = DurationConverter.Minutes.class,
            description =
                    "Keep running seeds for this many minutes of real time, such as 10 or 0.5. Overrides" + " --seeds.")
    private @Nullable BigDecimal minutes;

    /** Returns the selected seeds. An invalid value is a usage error. */
    SeedRange range() {
        if (seeds != null && seeds < 1) {
            throw usageError("--seeds must be 1 or more, not " + seeds);
        }
        if (minutes != null && (minutes.signum() == 0 || minutes.compareTo(MAX_MINUTES) > 0)) {
            throw usageError("--minutes must be more than 0 and at most one year, not " + minutes);
        }
        long first = seed == null ? 1 : seed;
        if (minutes != null) {
            Duration time = Duration.ofMillis(
                    minutes.multiply(BigDecimal.valueOf(60_000)).longValue());
            return new SeedRange(first, Long.MAX_VALUE, time);
        }
        if (seeds != null) {
            return new SeedRange(first, seeds, null);
        }
        return new SeedRange(first, seed == null ? DEFAULT_SEEDS : 1, null);
    }
}
