package dev.pando.cli.options;

import dev.pando.RaftOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the upgrades, snapshot transfers and scrubbing of a member, or of a host's replicas. */
final class MaintenanceOptions {
    @Option(
            names = "--max-protocol-level",
            paramLabel = "N",
            description =
                    "Cap the cluster's protocol level at N, at least 6, so that members can be downgraded. Setting"
                            + " it on one member before the last is upgraded is enough. Default: the level rises"
                            + " once all members support the next.")
    private @Nullable Integer maxProtocolLevel;

    @Option(
            names = "--snapshot-rate",
            paramLabel = "SIZE",
            converter = SizeConverter.Rate.class,
            description = "Total bytes per second for sending snapshots to other members, at least 256KiB."
                    + " Default: no limit.")
    private @Nullable Long snapshotRate;

    @Option(
            names = "--catch-up-log",
            paramLabel = "SIZE",
            converter = SizeConverter.Large.class,
            description = "Log size up to which a leader postpones compaction for a member that is fetching a"
                    + " snapshot, at least 64KiB. Default: 1GiB.")
    private @Nullable Long catchUpLog;

    @Option(
            names = "--scrub-rate",
            paramLabel = "SIZE",
            converter = SizeConverter.Rate.class,
            description = "Bytes per second for the background scan that finds and repairs corruption; 0"
                    + " disables it. Default: 1MiB.")
    private @Nullable Long scrubRate;

    /** @throws IllegalArgumentException if a value is out of range */
    RaftOptions applyTo(RaftOptions given) {
        RaftOptions options = maxProtocolLevel == null ? given : given.maxProtocolLevel(maxProtocolLevel);
        if (snapshotRate != null) {
            options = options.snapshotBytesPerSecond(snapshotRate);
        }
        if (catchUpLog != null) {
            options = options.catchUpLogBytes(catchUpLog);
        }
        if (scrubRate != null) {
            options = options.scrubBytesPerSecond(scrubRate);
        }
        return options;
    }
}
