package dev.pando.cli.options;

import dev.pando.HostOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that place a host in a fleet. */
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

    /** A host that joins may share its configuration file with the first hosts, whose list does not name it. */
    Placement applyTo(FixedPlacement given) {
        return peers.isEmpty() || !join.isEmpty() ? given : PeerPlacement.of(peers, given);
    }

    /** @throws IllegalArgumentException if the library rejects a value */
    HostOptions applyTo(HostOptions given) {
        HostOptions options = join.isEmpty() ? given : given.join(join.toArray(String[]::new));
        options = zone == null ? options : options.zone(zone);
        if (replaceAfter != null && replaceAfter.isZero()) {
            throw new IllegalArgumentException("--replace-after must be positive");
        }
        return replaceAfter == null ? options : options.replaceAfter(replaceAfter);
    }
}
