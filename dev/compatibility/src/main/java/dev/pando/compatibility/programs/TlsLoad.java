package dev.pando.compatibility.programs;

import dev.pando.PandoClient;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Like {@link Load} on a map, with TLS. Arguments: the certificate, its key, the CA, and the members' addresses. */
public final class TlsLoad {
    private TlsLoad() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        TlsOptions tls = TlsOptions.of(Path.of(args[0]), Path.of(args[1]), Path.of(args[2]));
        try (PandoClient client = PandoClient.connect(List.of(args).subList(3, args.length), Load.TIMEOUT, tls)) {
            Load.run(Load.writer("map", client), 0);
        }
    }
}
