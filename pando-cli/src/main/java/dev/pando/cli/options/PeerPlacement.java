package dev.pando.cli.options;

import dev.pando.RaftOptions;
import dev.pando.cli.support.CommandException;
import dev.pando.transport.Address;
import dev.pando.transport.tls.CertificateHost;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A list of peers, from which a member derives its address and data directory unless they are given. */
public final class PeerPlacement implements Placement {
    @Option(
            names = "--peers",
            required = true,
            split = ",",
            paramLabel = "HOST[:PORT]",
            description = "The cluster's members, the same list on each. This member is the one whose host is this"
                    + " machine, or --advertise. Default port: 10240.")
    private List<String> peers = List.of();

    @Option(
            names = "--listen",
            paramLabel = "[HOST]:PORT",
            description = "The address to listen on. Default: this member's port in --peers.")
    private @Nullable String listen;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The member's data directory, created if needed. Default: ./pando-data/PORT.")
    private @Nullable Path data;

    /** Returns the placement of a host, whose listen address and data directory are always given. */
    static PeerPlacement of(List<String> peers, FixedPlacement given) {
        PeerPlacement placement = new PeerPlacement();
        placement.peers = peers;
        placement.listen = given.listen();
        placement.data = given.data();
        return placement;
    }

    @Override
    public @Nullable String listen() {
        return listen;
    }

    @Override
    public Path data(String advertised) {
        int port = Address.parse(listen != null ? listen : advertised).port();
        return data != null ? data : Path.of("pando-data", Integer.toString(port));
    }

    /**
     * @throws CommandException if no peer is on this machine. That is no usage error, because it also happens while DNS
     *     is down, and a supervisor must then retry
     * @throws IllegalArgumentException if the peers on this machine need different certificates
     */
    @Override
    public String ownHost() {
        List<Address> all =
                Address.split(peers).stream().map(Address::parsePeer).toList();
        Address bound = listen == null ? null : Address.parse(listen);
        if (bound != null && all.contains(bound)) {
            return bound.host();
        }
        List<CertificateHost> own = all.stream()
                .filter(peer -> (bound == null || bound.port() == peer.port()) && peer.isLocal())
                .map(peer -> CertificateHost.parse(peer.host()))
                .distinct()
                .toList();
        if (own.isEmpty() || (own.size() > 1 && !CertificateHost.LOOPBACK.containsAll(own))) {
            String message = "--tls-dir cannot choose a certificate, because "
                    + (own.isEmpty() ? "none" : "more than one") + " of the peers " + all + " is on this machine;"
                    + " correct --peers, or give this member's address with --advertise HOST:PORT";
            throw own.isEmpty() ? new CommandException(message) : new IllegalArgumentException(message);
        }
        return own.get(0).name();
    }

    @Override
    public RaftOptions applyTo(RaftOptions options) {
        RaftOptions listed = options.peers(peers);
        return data == null ? listed : listed.dataDir(data);
    }
}
