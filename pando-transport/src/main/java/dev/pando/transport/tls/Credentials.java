package dev.pando.transport.tls;

import dev.pando.transport.Principal;
import dev.pando.transport.TlsOptions;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * TLS credentials as loaded at one time: this side's certificate and key, and the trusted CAs. Creates the engines of
 * connections. Immutable and thread-safe.
 */
public abstract sealed class Credentials permits FileCredentials, ContextCredentials {
    static final String PROTOCOL = "TLSv1.3";

    private final TlsOptions options;
    private final PeerRoles roles;

    Credentials(TlsOptions options) {
        this.options = options;
        this.roles = new PeerRoles(options);
    }

    /** Returns the options, with the defaults that depend on this side's certificate applied. */
    final TlsOptions options() {
        return options;
    }

    public final PeerRoles roles() {
        return roles;
    }

    /** Returns the context for one connection. */
    abstract SSLContext context();

    /** Returns whether these credentials trust the peer of an existing connection. */
    public abstract boolean trusts(TlsPeer peer);

    /**
     * Completes the checks of an engine from {@link #dial}. Call it after the handshake, before sending anything.
     *
     * @throws SSLException if the certificate is not that of a member at the host
     */
    public abstract void checkDialled(TlsPeer peer, String host) throws SSLException;

    /** Returns when this side's chain expires, or null if only the application's key manager knows. */
    public @Nullable ChainExpiry ownExpiry() {
        return null;
    }

    abstract boolean expiresWithin(Duration time);

    /** Returns this side's identity, or null if only the application's key manager knows it. */
    public @Nullable Principal ownPrincipal() {
        return null;
    }

    /**
     * Explains a failed handshake, in a text that follows a colon and ends with a period. The JDK sends the same alert
     * for nearly every fault in a certificate, so the rejected side examines its own.
     */
    public final String explain(SSLException failure, boolean isServer) {
        String diagnosis = TlsErrors.isCertificateAlert(failure) ? diagnoseOwn(isServer) : "";
        return TlsErrors.describe(failure) + "." + diagnosis;
    }

    /** Returns a space and a sentence on this side's certificate; empty if the certificate is unknown. */
    abstract String diagnoseOwn(boolean isServer);

    /** Returns a client engine for the member at that host. */
    public final SSLEngine dial(String host) {
        String expected = roles.expectedName(host);
        // Without a port, the JDK does not cache the session, and so never resumes it.
        SSLEngine engine = configure(context().createSSLEngine(expected, -1), true);
        if (expected != null) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS"); // enables host name verification
            engine.setSSLParameters(parameters);
        }
        return engine;
    }

    /** Returns a server engine that requires a client certificate. */
    public final SSLEngine accept() {
        return configure(context().createSSLEngine(), false);
    }

    /** Like {@link #accept}, but also admits clients without a certificate, which must authenticate another way. */
    public final SSLEngine acceptOptionalClientAuth() {
        SSLEngine engine = accept();
        engine.setWantClientAuth(true);
        return engine;
    }

    /** Restricts the engine to mutual TLS 1.3. */
    static SSLEngine configure(SSLEngine engine, boolean isClient) {
        engine.setUseClientMode(isClient);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        engine.setNeedClientAuth(!isClient);
        if (ofTls13(engine.getEnabledCipherSuites()).length == 0) { // as with SSLContext.getInstance("TLSv1.2")
            engine.setEnabledCipherSuites(ofTls13(engine.getSupportedCipherSuites()));
        }
        return engine;
    }

    private static String[] ofTls13(String[] suites) {
        return Arrays.stream(suites)
                .filter(suite -> suite.startsWith("TLS_AES_") || suite.startsWith("TLS_CHACHA20_"))
                .toArray(String[]::new);
    }

    /**
     * Runs a handshake against itself, so that a member with an untrusted certificate fails at startup and not later on
     * its peers.
     *
     * @param source where the certificate came from, for messages
     */
    final void verifyOwnCertificate(String ownHost, String source) throws UnusableFileException {
        try {
            SSLEngine client = dial(ownHost);
            SSLEngine server = accept();
            SelfHandshake.run(client, server);
            checkDialled(TlsPeer.of(client), ownHost);
            checkMember(TlsPeer.of(server)); // a key manager may choose another certificate for dialling
        } catch (SSLException e) {
            throw new UnusableFileException(
                    "Other members would not trust this member at " + ownHost + " with " + source + ": "
                            + TlsErrors.describe(e).replace("the peer's certificate", "its certificate") + ".",
                    e);
        }
    }

    final void checkMember(TlsPeer peer) throws SSLException {
        try {
            roles.checkMember(peer.certificate());
        } catch (CertificateException e) {
            throw new SSLException(e);
        }
    }
}
