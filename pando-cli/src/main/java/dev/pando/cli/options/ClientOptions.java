package dev.pando.cli.options;

import dev.pando.PandoClient;
import dev.pando.cli.support.PandoFacade;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of the commands that connect to a cluster as a client. */
public final class ClientOptions {
    @Option(
            names = "--via",
            required = true,
            split = ",",
            paramLabel = ViaConverter.LABEL,
            converter = ViaConverter.class,
            description = "Comma-separated member addresses. One is enough; the others are used for failover."
                    + ViaConverter.HELP)
    private List<String> via = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = DurationConverter.class,
            description = "How long to try to reach a member, such as 500ms, 10s or 1m. Default: 10s.")
    private Duration timeout = Duration.ofSeconds(10);

    @Mixin
    private TlsFileOptions tls = new TlsFileOptions();

    public List<String> via() {
        return via;
    }

    public Duration timeout() {
        return timeout;
    }

    public PandoClient connect(PandoFacade library) {
        return library.connect(via, timeout, tls.options());
    }
}
