package dev.pando.transport.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Finds out what is wrong with a certificate chain that the JDK has rejected. The JDK gives most faults the same
 * message. Each result is a clause that follows the words "the certificate". Immutable.
 *
 * @param file the file that the trusted CAs came from
 */
record ChainFaults(String file, List<X509Certificate> trusted) {
    // The extended key usages and key usage bits of RFC 5280, sections 4.2.1.12 and 4.2.1.3.
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int DIGITAL_SIGNATURE = 0;
    private static final int KEY_CERT_SIGN = 5;

    /** Returns the first fault; empty if the chain has none of the common ones. */
    Optional<String> find(X509Certificate[] chain, boolean isOfServer) {
        List<X509Certificate> path = Issuers.pathOf(chain, trusted);
        return ofDates(chain[0])
                .or(() -> ofUsage(chain[0], isOfServer))
                .or(() -> ofIntermediates(path))
                .or(() -> ofRoot(path));
    }

    static Optional<String> ofDates(X509Certificate certificate) {
        Instant now = Instant.now();
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = ChainExpiry.endOf(certificate);
        if (now.isAfter(end)) {
            return Optional.of("expired on " + end + "; renew it");
        }
        if (now.isBefore(start)) {
            return Optional.of("is not valid until " + start + "; check the clocks");
        }
        return Optional.empty();
    }

    private static Optional<String> ofUsage(X509Certificate certificate, boolean isOfServer) {
        if (lacksKeyUsage(certificate, DIGITAL_SIGNATURE)) {
            return Optional.of("lacks the key usage digitalSignature; issue it again with that usage");
        }
        List<String> usages;
        try {
            usages = certificate.getExtendedKeyUsage();
        } catch (CertificateParsingException e) {
            return Optional.of("has an unreadable extended key usage");
        }
        if (usages == null || usages.contains(ANY_USAGE) || usages.contains(isOfServer ? SERVER_AUTH : CLIENT_AUTH)) {
            return Optional.empty();
        }
        return Optional.of("lacks the extended key usage " + (isOfServer ? "serverAuth" : "clientAuth")
                + "; a client needs clientAuth, and a member also serverAuth");
    }

    private static boolean lacksKeyUsage(X509Certificate certificate, int bit) {
        boolean[] usages = certificate.getKeyUsage();
        return usages != null && !usages[bit];
    }

    private Optional<String> ofIntermediates(List<X509Certificate> path) {
        return path.stream()
                .skip(1)
                .takeWhile(issuer -> !trusted.contains(issuer))
                .flatMap(issuer -> ofIntermediate(issuer).stream())
                .findFirst();
    }

    private static Optional<String> ofIntermediate(X509Certificate issuer) {
        String start = "depends on the intermediate certificate '" + issuer.getSubjectX500Principal() + "', which ";
        if (issuer.getBasicConstraints() < 0 || lacksKeyUsage(issuer, KEY_CERT_SIGN)) {
            return Optional.of(start + "may not issue certificates; it needs CA:TRUE and the key usage keyCertSign");
        }
        return ofDates(issuer).map(fault -> start + fault);
    }

    private Optional<String> ofRoot(List<X509Certificate> path) {
        if (path.stream().anyMatch(trusted::contains)) {
            return Optional.empty();
        }
        X509Certificate last = path.get(path.size() - 1);
        String start = "is not signed by a certificate authority in " + file + ": ";
        String issuer = "'" + last.getIssuerX500Principal() + "'";
        if (trusted.stream().anyMatch(authority -> Issuers.isNamedAsIssuer(authority, last))) {
            return Optional.of(start + "the CA " + issuer + " in that file has the issuer's name, but another key");
        }
        if (Issuers.isNamedAsIssuer(last, last)) {
            return Optional.of(start + (path.size() == 1 ? "it is self-signed" : "its root " + issuer + " is unknown"));
        }
        return Optional.of(start + "the issuer " + issuer
                + " is unknown; if that is an intermediate CA, append its certificate to the holder's");
    }
}
