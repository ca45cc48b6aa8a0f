package dev.pando.cli.options;

import dev.pando.RaftOptions;
import dev.pando.transport.Address;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that say how a member or a host is reached, and by whom. */
public final class NetworkOptions {
    @Option(
            names = "--advertise",
            paramLabel = "HOST:PORT",
            description = "The address at which other members reach this one. Default: the listen address.")
    private @Nullable String advertise;

    @Option(
            names = "--insecure",
            description = "Allow non-loopback addresses without TLS. Anyone who can reach the port has full access.")
    private boolean insecure;

    @Mixin
    private TlsFileOptions tls = new TlsFileOptions();

    @Option(
            names = "--access-file",
            paramLabel = "FILE",
            description = "Give clients only the roles that this file grants. A change to the file applies within 10 s."
                    + " No variable sets this option. Default: every client has all rights.")
    private @Nullable Path accessFile;

    @Option(
            names = "--allow-no-policy",
            description = "Start without --access-file although the last run or the backup's cluster enforced a policy,"
                    + " or the servers to join all do. Every client then has all rights on this server.")
    private boolean allowNoPolicy;

    @Option(
            names = "--max-connections",
            paramLabel = "N",
            description = "Refuse clients beyond N, or earlier if open files run short. Default: 16384.")
    private @Nullable Integer maxConnections;

    /** Returns the TLS options, or null without TLS. {@code --tls-dir} chooses a certificate by the advertised host. */
    @Nullable TlsOptions tls(Placement placement) {
        return tls.memberOptions(() -> advertise == null
                ? placement.ownHost()
                : Address.parse(advertise).host());
    }

    RaftOptions withAddress(RaftOptions options) {
        return advertise == null ? options : options.advertise(advertise);
    }

    /** @throws IllegalArgumentException if a value is out of range, or a TLS file is unusable */
    RaftOptions withAccess(RaftOptions given, Placement placement) {
        RaftOptions limited = maxConnections == null ? given : given.maxConnections(maxConnections);
        if (insecure && accessFile != null) {
            throw new IllegalArgumentException("--access-file cannot be combined with --insecure, because any caller"
                    + " could then act as a member; use TLS, for example with --tls-dir");
        }
        RaftOptions guarded = accessFile == null ? limited : limited.accessFile(accessFile);
        RaftOptions declared = allowNoPolicy ? guarded.allowNoPolicy() : guarded;
        RaftOptions options = insecure ? declared.insecure() : declared;
        TlsOptions files = tls(placement);
        return files == null ? options : options.tls(files);
    }
}
