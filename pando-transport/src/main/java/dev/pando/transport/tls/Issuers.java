package dev.pando.transport.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Follows a certificate to its root, for warnings and error messages. It decides nothing about trust. Stateless. */
final class Issuers {
    private Issuers() {}

    /**
     * Returns a chain's first certificate and its issuers, up to a root or a missing issuer. Of several certificates
     * for one issuer, it prefers a trusted one, and then the one that lasts longest.
     */
    static List<X509Certificate> pathOf(X509Certificate[] chain, List<X509Certificate> trusted) {
        List<X509Certificate> path = new ArrayList<>();
        List<X509Certificate> presented = List.of(chain);
        Optional<X509Certificate> next = Optional.of(chain[0]);
        while (next.isPresent() && !path.contains(next.get())) {
            X509Certificate last = next.get();
            path.add(last);
            next = issuerOf(last, trusted).or(() -> namedIssuerOf(last, presented));
        }
        return path;
    }

    private static Optional<X509Certificate> issuerOf(X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(candidate -> hasSigned(candidate, certificate))
                .max(Comparator.comparing(ChainExpiry::endOf));
    }

    /** Compares only names, because verifying with the keys of an unauthenticated peer could be made very costly. */
    private static Optional<X509Certificate> namedIssuerOf(
            X509Certificate certificate, List<X509Certificate> presented) {
        return presented.stream()
                .filter(candidate -> isNamedAsIssuer(candidate, certificate))
                .max(Comparator.comparing(ChainExpiry::endOf));
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!isNamedAsIssuer(issuer, certificate)) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    static boolean isNamedAsIssuer(X509Certificate issuer, X509Certificate certificate) {
        return issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }
}
