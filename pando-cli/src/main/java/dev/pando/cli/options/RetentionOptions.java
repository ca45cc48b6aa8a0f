package dev.pando.cli.options;

import dev.pando.RaftOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that limit how much of a raw log a member keeps. */
final class RetentionOptions {
    @Option(
            names = "--retain-size",
            paramLabel = "SIZE",
            converter = SizeConverter.Large.class,
            description = "Delete the oldest entries of a raw log while this much remains, at least 64KiB."
                    + " Default: no limit.")
    private @Nullable Long size;

    @Option(
            names = "--retain-age",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Delete the entries of a raw log that are older than this, such as 7d; at least 1s."
                    + " Default: no limit.")
    private @Nullable Duration age;

    /** @throws IllegalArgumentException if a value is out of range, or the options have a state machine */
    RaftOptions applyTo(RaftOptions given) {
        if ((size != null || age != null) && !given.machines().isEmpty()) {
            throw new IllegalArgumentException((size != null ? "--retain-size" : "--retain-age")
                    + " applies only to a raw log; with --map, --locks, --queue or --counter, use --compact-after");
        }
        RaftOptions options = size == null ? given : given.retainBytes(size);
        if (age != null && age.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("--retain-age must be at least 1s; omit it for no limit");
        }
        return age == null ? options : options.retainAge(age);
    }
}
