package dev.pando.cli.options;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.http.HttpOptions;
import dev.pando.http.ServedMap;
import dev.pando.internal.Failures;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of the commands that run a member. */
public final class MemberOptions extends CheckedOptions {

    @Mixin
    private Placement placement;

    @Mixin
    private NetworkOptions network = new NetworkOptions();

    @Option(
            names = "--witness",
            description = "Run a witness: a voter that stores the log and snapshots of any application, but runs no"
                    + " state machines and serves no data. Fixed when the member joins, and needed at every start."
                    + " A cluster's first member cannot be one.")
    private boolean isWitness;

    @Option(
            names = "--priority",
            paramLabel = "N",
            defaultValue = "0",
            description = "Leader priority, 0 to 100; higher is preferred. Default: 0.")
    private int priority;

    @Option(
            names = "--remove-silent-after",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "While leader, remove members that have been unresponsive for this long. Default: never.")
    private @Nullable Duration removeSilentAfter;

    @Mixin
    private LogContentOptions content = new LogContentOptions();

    @Option(
            names = "--accept-mixed-log",
            description = "Open a log that holds both raw entries and map commands. With --map, keep the map and"
                    + " give up the raw entries; without it, keep the raw log.")
    private boolean acceptMixedLog;

    @Mixin
    private MaintenanceOptions maintenance = new MaintenanceOptions();

    @Mixin
    private ArchiveOptions archive = new ArchiveOptions();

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

    /** Set by {@link #raftOptions}; empty before that call, and without {@code --map}. */
    private final List<ServedMap> served = new ArrayList<>();

    public MemberOptions(Placement placement) {
        this.placement = placement;
    }

    /** Returns the TLS options, or null without TLS. */
    public @Nullable TlsOptions tls() {
        return network.tls(placement);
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

    /** Returns the options that serve what {@link #raftOptions} registered, or empty without {@code --http}. */
    public Optional<HttpOptions> httpOptions() {
        return http.options(served, tls()).map(content::serve);
    }

    /** Keeps the member's recipes within {@code --map-memory}. */
    public void limitMemory(Member member) {
        content.startQuotas(member.closed()).ifPresent(quotas -> quotas.add(member));
    }

    /** Builds the member's options. A value that the library rejects is a usage error. */
    public RaftOptions raftOptions() {
        RaftOptions options = network.withAddress(tuning.options());
        if (removeSilentAfter != null) {
            options = options.removeSilentAfter(removeSilentAfter);
        }
        try {
            options = placement.applyTo(isWitness ? asWitness(options) : options);
            return withStore(network.withAccess(options, placement).priority(priority));
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), Failures.messageOf(e), e);
        }
    }

    /**
     * Rejects a flag that contradicts {@code --witness}, if both are given.
     *
     * @param reason completes "a witness ..."
     */
    public void rejectOnWitness(boolean isGiven, String flag, String reason) {
        if (isWitness && isGiven) {
            throw usageError("--witness cannot be combined with " + flag + ", because a witness " + reason);
        }
    }

    private RaftOptions asWitness(RaftOptions options) {
        rejectOnWitness(priority != 0, "--priority", "leads only until a full member can");
        for (String flag : content.machineFlags()) {
            rejectOnWitness(true, flag, "runs no state machines; give " + flag + " only to the full members");
        }
        rejectOnWitness(content.hasCompactAfter(), "--compact-after", "compacts its log when the leader does");
        return options.witness();
    }

    private RaftOptions serveMap(RaftOptions options, String name) {
        if (http.listen() == null) {
            return ReplicatedMap.register(options, name); // nothing needs to be notified of each change
        }
        ServedMap registered = new ServedMap(name);
        served.add(registered);
        return registered.register(options);
    }

    private RaftOptions withStore(RaftOptions given) {
        served.clear();
        RaftOptions options = content.applyTo(acceptMixedLog ? given.acceptMixedLog() : given, this::serveMap);
        return archive.applyTo(maintenance.applyTo(options));
    }
}
