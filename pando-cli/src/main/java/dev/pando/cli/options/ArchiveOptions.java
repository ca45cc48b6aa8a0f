package dev.pando.cli.options;

import dev.pando.RaftOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for a member's continuous backup. */
final class ArchiveOptions {
    @Option(
            names = "--archive",
            paramLabel = "LOCATION",
            converter = PathOrUrl.Converter.class,
            description = "Back the cluster up continuously to s3://BUCKET/PREFIX, or to a directory that all members"
                    + " share. See `pando archive`.")
    private @Nullable PathOrUrl location;

    @Option(
            names = "--archive-interval",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Time between uploads, 100ms to 5m. Default: 10s.")
    private @Nullable Duration interval;

    @Option(
            names = "--archive-retention",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long archived points can at least be restored. Default: 7d.")
    private @Nullable Duration retention;

    @Option(
            names = "--restore-to",
            paramLabel = "POINT",
            description = "If no member has data, bootstrap from the --archive: from latest, an index, or a time with"
                    + " a zone.")
    private @Nullable String point;

    /** @throws IllegalArgumentException if a value is invalid */
    RaftOptions applyTo(RaftOptions given) {
        RaftOptions options = location == null ? given : given.archive(location.text());
        if (interval != null) {
            options = options.archiveInterval(interval);
        }
        if (retention != null) {
            options = options.archiveRetention(retention);
        }
        return point == null ? options : options.restoreTo(point);
    }
}
