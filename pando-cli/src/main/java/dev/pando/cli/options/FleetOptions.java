package dev.pando.cli.options;

import dev.pando.HostOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code pando host} that make the host part of a fleet: a set of hosts that share out the replicas of
 * their Raft groups. The first hosts form the fleet with {@code --peers}, and later ones use {@code --join}.
 */
final class FleetOptions {
    @Option(
            names = "--peers",
            split = ",",
            paramLabel = ViaConverter.LABEL,
            description = "Form a fleet of these hosts, the same list on each. This host is the one on this machine"
                    + " with the port of --listen, or --advertise." + ViaConverter.HELP)
    private List<String> peers = List.of();

    @Option(
            names = "--join",
            split = ",",
            paramLabel = ViaConverter.LABEL,
            converter = ViaConverter.class,
            description = "Join the fleet of these hosts; one is enough. Overrides --peers, and has no effect once"
                    + " this host has a fleet." + ViaConverter.HELP)
    private List<String> join = List.of();

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            description = "This host's failure domain, such as a rack. Each group's voters are spread over zones.")
    private @Nullable String zone;

    @Option(
            names = "--replace-after",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Rebuild the replicas of a host that has been down for this long on other hosts. Give all"
                    + " hosts the same value. Default: never.")
    private @Nullable Duration replaceAfter;

    /**
     * Finds this host's address among {@code --peers}. With {@code --join}, that list is ignored: it may come from a
     * configuration file shared with the first hosts, and then does not name this host.
     */
    Placement applyTo(FixedPlacement given) {
        boolean formsFleet = !peers.isEmpty() && join.isEmpty();
        return formsFleet ? PeerPlacement.of(peers, given) : given;
    }

    /** @throws IllegalArgumentException if the library rejects a value */
    HostOptions applyTo(HostOptions given) {
        HostOptions options = given;
        if (!join.isEmpty()) {
            options = options.join(join.toArray(String[]::new));
        }
        if (zone != null) {
            options = options.zone(zone);
        }
        if (replaceAfter != null && replaceAfter.isZero()) {
            throw new IllegalArgumentException("--replace-after must be positive");
        }
        return replaceAfter == null ? options : options.replaceAfter(replaceAfter);
    }
}
