package dev.pando.cli.options;

import dev.pando.Groups;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.cli.support.PandoFacade;
import dev.pando.transport.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of the commands that connect to members or to hosts. */
public final class ConnectionOptions {
    @Option(
            names = "--via",
            required = true,
            split = ",",
            paramLabel = ViaConverter.LABEL,
            converter = ViaConverter.class,
            description = "Comma-separated addresses of members or hosts. One is enough; the others are used for"
                    + " failover." + ViaConverter.HELP)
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

    /** Returns the groups that a client reaches; empty if it is connected to a single cluster or group. */
    public static Optional<Groups> groupsOf(PandoClient client) {
        try {
            return Optional.of(client.groups());
        } catch (NotDoneException e) {
            return Optional.empty();
        }
    }

    public List<String> via() {
        return via;
    }

    public Duration timeout() {
        return timeout;
    }

    /** Returns null without TLS. */
    public @Nullable TlsOptions tls() {
        return tls.options();
    }

    /** Returns {@code --via} with its value, for a suggested command line. */
    public String asFlags() {
        return "--via " + String.join(",", via);
    }

    public PandoClient connect(PandoFacade library) {
        return connect(library, via);
    }

    /** Connects to other addresses than {@code --via}, with the same timeout and TLS options. */
    public PandoClient connect(PandoFacade library, List<String> addresses) {
        return library.connect(addresses, timeout, tls.options());
    }
}
