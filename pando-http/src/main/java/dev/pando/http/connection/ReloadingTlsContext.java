package dev.pando.http.connection;

import dev.pando.StartException;
import dev.pando.transport.Principal;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.ChainExpiry;
import dev.pando.transport.tls.CredentialFiles;
import dev.pando.transport.tls.Credentials;
import dev.pando.transport.tls.TlsPeer;
import dev.pando.transport.tls.UnusableFileException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server's TLS context. Uses the same kind of credentials as the member's own port, and reloads their files
 * when they change. A client without an admitted certificate may connect, but then needs the bearer token. Thread-safe.
 */
public final class ReloadingTlsContext extends SslContextFactory.Server {
    /** TLS session attribute that caches the {@link ClientCertificate}. */
    private static final String TRUSTED_BY = "dev.pando.trusted-by";

    private final CredentialFiles files;
    private final AtomicBoolean isReloading = new AtomicBoolean();

    /** @throws StartException if the TLS files are unusable */
    public ReloadingTlsContext(TlsOptions options) {
        try {
            this.files = CredentialFiles.ofServer(options);
        } catch (UnusableFileException e) {
            throw new StartException("Cannot start the HTTP server with TLS. " + e.getMessage(), e);
        }
    }

    /** Returns whether callers verify the server's SPIFFE id, so that its certificate need not name a host. */
    public boolean isIdentifiedBySpiffeId() {
        return !files.options().spiffeMembers().isEmpty() && files.options().expectedName() == null;
    }

    /** Checks the files for changes periodically. Each check runs on its own thread, because the disk may be slow. */
    public void watch(Scheduler scheduler, String threadName) {
        long everyMs = files.options().checkInterval().toMillis();
        scheduler.schedule(
                () -> {
                    watch(scheduler, threadName);
                    if (!isReloading.getAndSet(true)) {
                        Thread.ofPlatform().daemon().name(threadName).start(this::reloadFiles);
                    }
                },
                everyMs,
                TimeUnit.MILLISECONDS);
    }

    private void reloadFiles() {
        try {
            files.refreshAndRetry();
        } finally {
            isReloading.set(false);
        }
    }

    @Override
    public SSLEngine newSSLEngine() {
        return files.current().acceptOptionalClientAuth();
    }

    @Override
    public SSLEngine newSSLEngine(InetSocketAddress client) {
        return newSSLEngine();
    }

    /** @param isAdmitted whether the certificate is a client's or a member's, and not another one of the same CA */
    public record ClientCertificate(Principal principal, boolean isTrusted, boolean isAdmitted) {}

    private record Verified(ClientCertificate certificate, Credentials by, ChainExpiry expiry) {}

    /** Verifies a connection's certificate against the current files. Returns null if the client presented none. */
    public @Nullable ClientCertificate verify(EndPoint.SslSessionData tls) {
        X509Certificate[] chain = tls.peerCertificates();
        if (chain == null || chain.length == 0) {
            return null;
        }
        Credentials now = files.current();
        SSLSession session = tls.sslSession();
        if (session.getValue(TRUSTED_BY) instanceof Verified known
                && known.by().equals(now)
                && !known.expiry().hasPassed()) {
            return known.certificate();
        }
        ChainExpiry expiry;
        try {
            expiry = ChainExpiry.of(session);
        } catch (SSLPeerUnverifiedException e) {
            return new ClientCertificate(now.roles().principalOf(chain[0]), false, false);
        }
        ClientCertificate certificate = new ClientCertificate(
                now.roles().principalOf(chain[0]),
                !expiry.hasPassed() && now.trusts(new TlsPeer(chain, false)),
                now.roles().admits(chain[0]));
        session.putValue(TRUSTED_BY, new Verified(certificate, now, expiry));
        return certificate;
    }
}
