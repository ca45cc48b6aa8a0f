package dev.pando.transport.tcp;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Address;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Principal;
import dev.pando.transport.Verdict;
import dev.pando.transport.tls.ChainExpiry;
import dev.pando.transport.tls.CredentialFiles;
import dev.pando.transport.tls.Credentials;
import dev.pando.transport.tls.PeerNames;
import dev.pando.transport.tls.PeerRoles;
import dev.pando.transport.tls.TlsPeer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds TLS to a transport's connections. When the certificate, key or CA file changes, it closes connections whose peer
 * is no longer trusted. Thread-safe.
 */
final class TlsLayer {
    private static final Logger LOG = LoggerFactory.getLogger(TlsLayer.class);

    private final CredentialFiles files;
    private final Threads threads;
    private final AtomicBoolean isChecking = new AtomicBoolean();

    /** The connections that completed the TLS handshake and are not yet unregistered. */
    private final Map<TcpConnection, TlsPeer> peers = new ConcurrentHashMap<>();

    /** What an application's {@code SSLContext} presented in the latest handshake; otherwise null. */
    private volatile @Nullable Principal presented;

    TlsLayer(CredentialFiles files, Threads threads, TransportTimer timer) {
        this.files = files;
        this.threads = threads;
        timer.every(files.options().checkInterval(), this::checkInBackground);
    }

    /**
     * Performs the TLS handshake as the client.
     *
     * @throws IOException if either side does not trust the other, or the peer does not use TLS
     */
    TlsStreams dial(TcpConnection connection, Address target, InputStream in, OutputStream out) throws IOException {
        check();
        Credentials credentials = files.current();
        String host = target.host().isEmpty() ? "127.0.0.1" : target.host();
        SSLEngine engine = credentials.dial(host);
        TlsStreams streams = new TlsStreams(engine, in, out);
        streams.handshake();
        register(connection, credentials, engine);
        credentials.checkDialled(TlsPeer.of(engine), host);
        ChainExpiry expiry = connection.passedExpiry();
        if (expiry != null) { // the trust manager of an SSLContext may ignore dates
            throw new SSLException("the peer's " + expiry.describe());
        }
        return streams;
    }

    Credentials credentials() {
        return files.current();
    }

    @Nullable Principal ownPrincipal() {
        Principal ofFiles = files.current().ownPrincipal();
        return ofFiles != null ? ofFiles : presented;
    }

    /** Reloads the files, and returns whether other credentials are now in use. May block. */
    boolean reloadAndCompare(Credentials earlier) {
        check();
        return !files.current().equals(earlier);
    }

    /** A server's engine, whose handshake the caller performs, and the credentials that it uses. */
    record ServerHandshake(SSLEngine engine, Credentials used) {}

    /** Prepares the TLS handshake of an accepted connection. {@link #accepted} must follow once it is complete. */
    ServerHandshake accept() {
        check();
        Credentials credentials = files.current();
        return new ServerHandshake(credentials.accept(), credentials);
    }

    void accepted(TcpConnection connection, ServerHandshake handshake) throws IOException {
        register(connection, handshake.used, handshake.engine);
    }

    private void register(TcpConnection connection, Credentials used, SSLEngine engine) throws IOException {
        Certificate[] own = engine.getSession().getLocalCertificates();
        if (used.ownPrincipal() == null && own != null) {
            presented = used.roles().principalOf((X509Certificate) own[0]);
        }
        TlsPeer peer = TlsPeer.of(engine);
        connection.onAuthenticated(used.roles().principalOf(peer.certificate()), ChainExpiry.of(engine.getSession()));
        // Register first: either this thread sees new files, or their loader sees this peer.
        peers.put(connection, peer);
        Credentials now = files.current();
        if (!now.equals(used) && !now.trusts(peer)) {
            closeUntrusted(connection, peer);
        }
    }

    /** Returns a rejection if the peer's certificate does not permit the identity in its hello, otherwise null. */
    Verdict.@Nullable Refusal checkIdentity(TcpConnection connection, Hello hello) {
        ChainExpiry expiry = connection.passedExpiry();
        if (expiry != null) { // no trust manager sees a resumed session
            return new Verdict.Refusal(Verdict.Code.CERTIFICATE, "Your " + expiry.describe() + ".");
        }
        TlsPeer peer = peer(connection);
        PeerNames names = peer.names();
        PeerRoles roles = files.current().roles();
        if (!hello.isOfMember()) {
            return roles.admits(peer.certificate())
                    ? null
                    : new Verdict.Refusal(
                            Verdict.Code.CERTIFICATE,
                            "Your certificate, for " + names + ", has no SPIFFE id that this member admits: list the"
                                    + " id on the members as a client's (--tls-spiffe-client).");
        }
        if (!roles.isMember(peer.certificate())) {
            return new Verdict.Refusal(
                    Verdict.Code.CERTIFICATE,
                    "Your certificate, for " + names + ", is a client certificate: " + roles.memberRequirement() + ".");
        }
        MemberId sender = hello.sender();
        return sender == null || names.mayBe(sender)
                ? null
                : new Verdict.Refusal(
                        Verdict.Code.CERTIFICATE,
                        "Your certificate, for " + names + ", belongs to a member other than " + sender + ".");
    }

    /** Returns whether the server's certificate permits the member id that it claims. */
    boolean isMember(TcpConnection connection, MemberId member) {
        return peer(connection).names().mayBe(member);
    }

    private TlsPeer peer(TcpConnection connection) {
        TlsPeer peer = peers.get(connection);
        if (peer == null) {
            throw new IllegalStateException(
                    "The connection to " + connection.remoteAddress() + " has not completed the TLS handshake.");
        }
        return peer;
    }

    void unregister(TcpConnection connection) {
        peers.remove(connection);
    }

    /** Reloads the TLS files if they changed. May block. */
    private void check() {
        if (files.refresh()) {
            try {
                threads.start("pando-tls", this::recheckPeers); // thousands of peers take seconds
            } catch (RuntimeException | Error e) { // no thread could be started
                recheckPeers();
            }
        }
    }

    /** Checks the files on a separate thread, because the timer thread must not block. */
    private void checkInBackground() {
        if (isChecking.getAndSet(true)) {
            return;
        }
        try {
            threads.start("pando-tls", () -> {
                try {
                    if (files.refreshAndRetry()) {
                        recheckPeers();
                    }
                } finally {
                    isChecking.set(false);
                }
            });
        } catch (RuntimeException | Error e) { // no thread could be started; the next interval retries
            isChecking.set(false);
            LOG.warn("Could not check the TLS files for changes.", e);
        }
    }

    private void recheckPeers() {
        Credentials now = files.current();
        peers.forEach((connection, peer) -> {
            if (!now.trusts(peer)) {
                closeUntrusted(connection, peer);
            }
        });
    }

    private static void closeUntrusted(TcpConnection connection, TlsPeer peer) {
        LOG.info(
                "Closing the connection to {}: the TLS files changed, and its certificate for {} is no "
                        + "longer trusted.",
                connection.remoteAddress(),
                peer.names());
        connection.end(
                CloseReason.Kind.LOST, "The certificate of " + connection.remoteAddress() + " is no longer trusted.");
    }
}
