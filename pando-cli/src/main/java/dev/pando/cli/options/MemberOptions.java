package dev.pando.cli.options;

import dev.pando.CompactionPolicy;
import dev.pando.RaftOptions;
import dev.pando.cli.support.Failures;
import dev.pando.http.ServedMap;
import dev.pando.transport.Address;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options of the commands that run a member. */
public final class MemberOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Mixin
    private Placement placement;

    @Option(
            names = "--advertise",
            paramLabel = "HOST:PORT",
            description = "The address at which other members reach this one. Default: the listen address.")
    private @Nullable String advertise;

    @Option(
            names = "--insecure",
            description =
                    "Allow non-loopback addresses without TLS. Anyone who can reach the port has full" + " access.")
    private boolean insecure;

    @Mixin
    private TlsFileOptions tls = new TlsFileOptions();

    @Option(
            names = "--priority",
            paramLabel = "N",
            defaultValue = "0",
            description = "Leader priority, 0 to 100; higher is preferred. Default: 0.")
    private int priority;

    @Option(
            names = "--max-protocol-level",
            paramLabel = "N",
            description = "Cap the cluster's protocol level at N so that members can be downgraded. Setting"
                    + " it on one member before the last is upgraded is enough. Default: the level rises"
                    + " once all members support the next.")
    private @Nullable Integer maxProtocolLevel;

    @Option(
            names = "--max-connections",
            paramLabel = "N",
            description = "Refuse clients beyond N, or earlier if open files run short. Default: 16384.")
    private @Nullable Integer maxConnections;

    @Option(
            names = "--remove-silent-after",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "While leader, remove members that have been unresponsive for this long. Default: never.")
    private @Nullable Duration removeSilentAfter;

    @Option(
            names = "--map",
            paramLabel = "NAME",
            description = "Run a replicated map with this name on the log. Must be the same on all members,"
                    + " including those that join. Rules out `pando append`.")
    private @Nullable String map;

    @Option(
            names = "--accept-mixed-log",
            description = "Open a log that holds both raw entries and map commands. With --map, keep the map and"
                    + " give up the raw entries; without it, keep the raw log.")
    private boolean acceptMixedLog;

    @Option(
            names = "--compact-after",
            paramLabel = "SIZE",
            converter = SizeConverter.Large.class,
            description = "Snapshot the map and compact the log once the log has grown by at least this size"
                    + " and at least the snapshot's size. Default: 64MiB.")
    private @Nullable Long compactAfter;

    @Mixin
    private RetentionOptions retention = new RetentionOptions();

    @Option(
            names = "--segment",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Log segment size, 8KiB to 1GiB. The log can exceed --compact-after or --retain-size by"
                    + " this much. Default: 32MiB, or a quarter of --retain-size if that is less.")
    private @Nullable Integer segment;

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

    @Option(names = "--json", description = "Print the startup and shutdown lines as JSON objects.")
    private boolean json;

    @Option(
            names = "--exit-with-stdin",
            hidden = true,
            description = "Shut down when standard input closes, so that the member exits with its parent."
                    + " Each input line prints the process's resource usage.")
    private boolean exitWithStdin;

    @Mixin
    private ClusterOptions tuning = new ClusterOptions();

    @Mixin
    private HttpServerOptions http = new HttpServerOptions();

    /** Set by {@link #raftOptions}; null before that call, and without {@code --map}. */
    private @Nullable ServedMap served;

    public MemberOptions(Placement placement) {
        this.placement = placement;
    }

    /** Returns the TLS options, or null without TLS. */
    public @Nullable TlsOptions tls() {
        return tls.memberOptions(this::ownHost);
    }

    /** Returns the host that this member advertises, by which {@code --tls-dir} chooses its certificate. */
    private String ownHost() {
        return advertise == null
                ? placement.ownHost()
                : Address.parse(advertise).host();
    }

    /** Returns the data directory of the member that runs at this address. */
    public Path data(String advertised) {
        return placement.data(advertised);
    }

    public boolean json() {
        return json;
    }

    public boolean exitWithStdin() {
        return exitWithStdin;
    }

    public HttpServerOptions http() {
        return http;
    }

    /** Returns the map that {@link #raftOptions} registered, or null if there is none. */
    public @Nullable ServedMap served() {
        return served;
    }

    /** Builds the member's options. A value that the library rejects is a usage error. */
    public RaftOptions raftOptions() {
        RaftOptions options = tuning.options();
        if (advertise != null) {
            options = options.advertise(advertise);
        }
        if (removeSilentAfter != null) {
            options = options.removeSilentAfter(removeSilentAfter);
        }
        if (compactAfter != null && map == null) {
            throw new CommandLine.ParameterException(
                    command.commandLine(),
                    "--compact-after requires --map; for a raw log, use --retain-size or --retain-age");
        }
        try {
            options = placement.applyTo(options);
            RaftOptions capped = maxProtocolLevel == null ? options : options.maxProtocolLevel(maxProtocolLevel);
            RaftOptions limited = maxConnections == null ? capped : capped.maxConnections(maxConnections);
            return withStore(withSecurity(limited).priority(priority));
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(command.commandLine(), Failures.messageOf(e), e);
        }
    }

    private RaftOptions withSecurity(RaftOptions given) {
        RaftOptions options = insecure ? given.insecure() : given;
        TlsOptions files = tls();
        return files == null ? options : options.tls(files);
    }

    private RaftOptions withStore(RaftOptions given) {
        RaftOptions options = acceptMixedLog ? given.acceptMixedLog() : given;
        if (map != null) {
            ServedMap registered = new ServedMap(map);
            options = registered.register(options);
            served = registered;
        }
        if (compactAfter != null) {
            options = options.compaction(CompactionPolicy.bySize(compactAfter));
        }
        options = retention.applyTo(options);
        if (segment != null) {
            options = options.segmentBytes(segment);
        }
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
