package dev.pando.transport.tcp;

import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.CredentialFiles;
import dev.pando.transport.tls.UnusableFileException;
import org.jspecify.annotations.Nullable;

/**
 * The components that all parts of one transport share.
 *
 * @param tls the TLS layer, or null if TLS is off
 */
record TransportContext(
        TcpOptions options,
        Sockets sockets,
        Threads threads,
        TransportTimer timer,
        RateLimitedLog rateLimitedLog,
        TrafficCount traffic,
        MemberHosts memberHosts,
        @Nullable TlsLayer tls) {

    /** @throws IllegalArgumentException if the TLS files are unusable */
    static TransportContext of(TcpOptions options, Sockets sockets) {
        CredentialFiles files = files(options);
        Threads threads = new Threads(options.threadFactory());
        TransportTimer timer = new TransportTimer(options.threadFactory());
        TlsLayer tls = files == null ? null : new TlsLayer(files, threads, timer);
        return new TransportContext(
                options, sockets, threads, timer, new RateLimitedLog(), new TrafficCount(), new MemberHosts(), tls);
    }

    private static @Nullable CredentialFiles files(TcpOptions options) {
        TlsOptions tls = options.tls();
        if (tls == null) {
            return null;
        }
        try {
            return new CredentialFiles(tls, options.ownHost());
        } catch (UnusableFileException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
