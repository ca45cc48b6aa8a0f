package dev.pando.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.transport.internal.Failures;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an {@link SSLContext}, which does not expose its managers, has a key and verifies certificates. It
 * runs handshakes in memory with a throwaway self-signed certificate, and is the trust manager of that side only.
 */
final class ContextProbe implements X509TrustManager {
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");

    /** The certificate that the context presented as a server. */
    private @Nullable X509Certificate presented;

    private @Nullable Exception failure;

    private ContextProbe() {}

    /**
     * Returns the context's own certificate.
     *
     * @param isServer whether the context will also verify clients
     */
    static X509Certificate check(SSLContext context, boolean isServer) throws UnusableFileException {
        SSLEngine server;
        SSLEngine client;
        try {
            server = Credentials.configure(context.createSSLEngine(), false);
            client = Credentials.configure(context.createSSLEngine(), true);
        } catch (RuntimeException e) {
            throw new UnusableFileException(
                    "The SSLContext can't be used (" + Failures.messageOf(e)
                            + "): it must be initialised and support TLS 1.3.",
                    e);
        }
        ContextProbe probe = new ContextProbe();
        SSLContext untrusted = FileCredentials.context(selfSigned(), probe);
        boolean trustsAnyClient = probe.completes(Credentials.configure(untrusted.createSSLEngine(), true), server);
        X509Certificate own = probe.presented;
        if (own == null) {
            throw new UnusableFileException(
                    "The SSLContext has no private key and certificate that TLS 1.3 can use: initialise it with the key"
                            + " managers of a key store. Members and clients all need a certificate.",
                    probe.failure);
        }
        if ((isServer && trustsAnyClient)
                || probe.completes(client, Credentials.configure(untrusted.createSSLEngine(), false))) {
            throw new UnusableFileException("The SSLContext trusts an unknown self-signed certificate, so anyone could"
                    + " pose as a member: initialise it with the trust managers of a trust store.");
        }
        return own;
    }

    private boolean completes(SSLEngine client, SSLEngine server) {
        try {
            SelfHandshake.run(client, server);
            return true;
        } catch (SSLException | RuntimeException e) { // the latter from a trust manager without any CA, for example
            failure = e;
            return false;
        }
    }

    /** Creates a key with a version 1 certificate (RFC 5280, section 4.1). */
    private static SingleKeyManager selfSigned() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            KeyPair keys = generator.generateKeyPair();
            byte[] name = new X500Principal("CN=Pando start-up check that must be rejected").getEncoded();
            byte[] validity = Der.of(
                    Der.SEQUENCE,
                    Der.of(Der.UTC_TIME, "200101000000Z".getBytes(US_ASCII)),
                    Der.of(Der.GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII)));
            byte[] serial = Der.of(Der.INTEGER, new byte[] {1});
            byte[] body = Der.of(
                    Der.SEQUENCE,
                    serial,
                    ECDSA_WITH_SHA256,
                    name,
                    validity,
                    name,
                    keys.getPublic().getEncoded());
            Signature signer = Signature.getInstance("SHA256withECDSA");
            signer.initSign(keys.getPrivate());
            signer.update(body);
            byte[] encoded =
                    Der.of(Der.SEQUENCE, body, ECDSA_WITH_SHA256, Der.of(Der.BITS, new byte[1], signer.sign()));
            X509Certificate certificate = (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
            return new SingleKeyManager(List.of(certificate), keys.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Checking the SSLContext needs ECDSA: " + Failures.messageOf(e) + ".", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange) {
        presented = chain[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange) {
        // Only the context's decision is of interest.
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
