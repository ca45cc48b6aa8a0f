package dev.pando.transport.tls;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The time at which a certificate chain expires. TLS checks certificates only during the handshake, but a
 * connection can outlast them, so the transport closes it after this time.
 *
 * @param subject the subject of the certificate that expires first
 * @param epochMs when that certificate expires
 */
public record ChainExpiry(String subject, long epochMs) {
    /** Returns the expiry of the peer's chain. A resumed session has the chain and creation time of the original. */
    public static ChainExpiry of(SSLSession session) throws SSLPeerUnverifiedException {
        return of(session.getPeerCertificates(), Instant.ofEpochMilli(session.getCreationTime()));
    }

    /**
     * Ignores issuers that had already expired when the chain was verified. The trust manager has accepted the chain
     * without them, as happens with an outdated cross-signed certificate.
     */
    static ChainExpiry of(Certificate[] chain, Instant verified) {
        X509Certificate earliest = (X509Certificate) chain[0];
        for (Certificate element : chain) {
            X509Certificate certificate = (X509Certificate) element;
            Instant end = endOf(certificate);
            boolean wasValid = !end.isBefore(verified);
            if (wasValid && end.isBefore(endOf(earliest))) {
                earliest = certificate;
            }
        }
        return new ChainExpiry(
                earliest.getSubjectX500Principal().toString(), endOf(earliest).toEpochMilli());
    }

    /**
     * Returns the expiry of this side's chain, including its CA. Java ignores a root's dates, but curl does not.
     * Trusted CAs outside that chain do not count.
     */
    static ChainExpiry ofOwn(X509Certificate[] chain, List<X509Certificate> trusted) {
        return of(Issuers.verifiedPathOf(chain, trusted).toArray(Certificate[]::new), Instant.MIN);
    }

    static Instant endOf(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    public boolean hasPassed() {
        return System.currentTimeMillis() > epochMs;
    }

    /** Returns a clause for messages, to follow words such as "the peer's". */
    public String describe() {
        return "certificate for '" + subject + (hasPassed() ? "' expired on " : "' expires on ")
                + Instant.ofEpochMilli(epochMs);
    }
}
