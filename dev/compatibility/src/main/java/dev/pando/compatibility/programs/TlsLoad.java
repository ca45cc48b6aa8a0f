package dev.pando.compatibility.programs;

import dev.pando.PandoClient;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes to a map continuously, as {@link Load} does, but connects with TLS. Arguments: the certificate, its key, the
 * CA, and the members' addresses.
 */
public final class TlsLoad {
    private TlsLoad() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        TlsOptions tls = TlsOptions.of(Path.of(args[0]), Path.of(args[1]), Path.of(args[2]));
        List<String> addresses = List.of(args).subList(3, args.length);
        try (PandoClient client = PandoClient.connect(addresses, Load.TIMEOUT, tls)) {
            Load.run(Load.writer("map", client), /* first= */ 0);
        }
    }
}
