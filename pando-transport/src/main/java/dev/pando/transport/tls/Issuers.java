package dev.pando.transport.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Follows a certificate to its root, for warnings and error messages. It decides nothing about trust. Stateless. */
final class Issuers {
    private Issuers() {}

    /** Returns this side's certificate and its issuers. */
    static List<X509Certificate> verifiedPathOf(X509Certificate[] chain, List<X509Certificate> trusted) {
        return search(chain, trusted, Issuers::hasSigned);
    }

    /**
     * Returns a chain's first certificate and its issuers. Within the chain, it compares only names, because verifying
     * with the keys of an unauthenticated peer could be made very costly.
     */
    static List<X509Certificate> pathOf(X509Certificate[] chain, List<X509Certificate> trusted) {
        return search(chain, trusted, Issuers::isNamedAsIssuer);
    }

    /**
     * With cross-signed CAs, a certificate has several paths. Returns the path to a trusted root that expires last.
     * Without such a path, returns the one with the most certificates. Like OpenSSL, it takes an issuer from the chain
     * only if no trusted one fits. Each certificate is visited once.
     */
    private static List<X509Certificate> search(
            X509Certificate[] chain,
            List<X509Certificate> trusted,
            BiPredicate<X509Certificate, X509Certificate> isIssuer) {
        List<X509Certificate> deepest = List.of(chain[0]);
        Set<X509Certificate> seen = new HashSet<>(deepest);
        Queue<List<X509Certificate>> paths =
                new PriorityQueue<>(Comparator.comparing(Issuers::endOf).reversed());
        paths.add(deepest);
        while (!paths.isEmpty()) {
            List<X509Certificate> path = paths.remove();
            X509Certificate last = path.get(path.size() - 1);
            List<X509Certificate> issuers =
                    trusted.stream().filter(issuer -> hasSigned(issuer, last)).toList();
            boolean isRoot = issuers.isEmpty() || issuers.contains(last);
            if (isRoot && trusted.contains(last)) {
                return path;
            }
            if (path.size() > deepest.size()) {
                deepest = path;
            }
            if (issuers.isEmpty()) {
                issuers = Stream.of(chain)
                        .filter(issuer -> isIssuer.test(issuer, last))
                        .toList();
            }
            for (X509Certificate issuer : issuers) {
                boolean isNew = seen.add(issuer);
                if (isNew) {
                    paths.add(Stream.concat(path.stream(), Stream.of(issuer)).toList());
                }
            }
        }
        return deepest;
    }

    private static Instant endOf(List<X509Certificate> path) {
        return path.stream()
                .map(ChainExpiry::endOf)
                .min(Comparator.naturalOrder())
                .orElseThrow();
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
