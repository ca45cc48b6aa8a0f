package dev.pando.cli.options;

import dev.pando.RaftOptions;
import dev.pando.transport.Address;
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

    @Override
    public @Nullable String listen() {
        return listen;
    }

    @Override
    public Path data(String advertised) {
        int port = Address.parse(listen != null ? listen : advertised).port();
        return data != null ? data : Path.of("pando-data", Integer.toString(port));
    }

    @Override
    public RaftOptions applyTo(RaftOptions options) {
        RaftOptions listed = options.peers(peers);
        return data == null ? listed : listed.dataDir(data);
    }
}
