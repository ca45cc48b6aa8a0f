package dev.pando.transport.tls;

import dev.pando.transport.internal.Failures;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that adds to the JDK's certificate, path and host name checks the rule that only members may act as
 * servers. It explains the JDK's rejections and never accepts a certificate that the JDK rejects.
 */
final class PeerTrust extends X509ExtendedTrustManager {
    /** The JDK's name for the TLS 1.3 key exchange, which does not depend on the certificate. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    private final ChainFaults faults;
    private final PeerRoles roles;
    private final X509ExtendedTrustManager pkix;

    /** @param file the file that the CA certificates came from, for messages */
    PeerTrust(String file, List<X509Certificate> authorities, PeerRoles roles) throws GeneralSecurityException {
        this.faults = new ChainFaults(file, authorities);
        this.roles = roles;
        this.pkix = pkix(authorities);
    }

    private static X509ExtendedTrustManager pkix(List<X509Certificate> authorities) throws GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        try {
            trusted.load(null, null);
        } catch (IOException e) {
            throw new GeneralSecurityException("Could not create an empty key store.", e);
        }
        for (int i = 0; i < authorities.size(); i++) {
            trusted.setCertificateEntry("authority-" + i, authorities.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(trusted);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager extended) {
                return extended;
            }
        }
        throw new GeneralSecurityException("This Java runtime has no trust manager that verifies host names.");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        try {
            pkix.checkClientTrusted(chain, exchange, engine);
        } catch (CertificateException e) {
            throw describe(chain, /* isOfServer= */ false, e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        try {
            pkix.checkServerTrusted(chain, exchange, engine);
        } catch (CertificateException e) {
            String expected = engine.getPeerHost(); // null if the SPIFFE id suffices
            throw expected != null && isTrusted(chain)
                    ? roles.nameMismatch(chain[0], expected)
                    : describe(chain, /* isOfServer= */ true, e);
        }
        roles.checkMember(chain[0]);
    }

    private boolean isTrusted(X509Certificate[] chain) {
        try {
            pkix.checkServerTrusted(chain, ANY_EXCHANGE);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private CertificateException describe(X509Certificate[] chain, boolean isOfServer, CertificateException e) {
        String fault = faults.find(chain, isOfServer).orElse("is invalid (" + Failures.messageOf(e) + ")");
        return new CertificateException("the peer's certificate for " + PeerNames.of(chain[0]) + " " + fault, e);
    }

    /** Returns a sentence on why a peer may have rejected this side's chain, assuming that it trusts the same CAs. */
    String diagnoseOwn(X509Certificate[] chain, boolean isServer) {
        String doubt =
                "passes this side's checks; the peer may not trust its issuer '" + chain[0].getIssuerX500Principal()
                        + (isServer ? "', or may expect another name" : "', or its clock may differ");
        return "This side's certificate for '" + chain[0].getSubjectX500Principal() + "' "
                + faults.find(chain, isServer).orElse(doubt) + ".";
    }

    /**
     * Returns whether the peer of an open connection is still trusted.
     *
     * @param wasDialled whether this side initiated the connection
     */
    boolean trusts(X509Certificate[] chain, boolean wasDialled) {
        if (wasDialled) {
            return isTrusted(chain);
        }
        try {
            pkix.checkClientTrusted(chain, ANY_EXCHANGE);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    /**
     * Reveals no CAs to unauthenticated peers. A legitimate peer has one certificate and needs no list to choose from.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    // The overloads without an engine reject everything, because they could not verify the host name.

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        throw new CertificateException("certificates can only be verified with an SSLEngine");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        throw new CertificateException("certificates can only be verified with an SSLEngine");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, exchange);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, exchange);
    }
}
