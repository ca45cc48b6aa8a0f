package dev.pando.transport.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the SPIFFE id of a certificate, as section 5.2 of the X.509-SVID specification requires. */
final class SpiffeIds {
    /** A trust domain and a path that has no trailing slash. */
    private static final Pattern ID = Pattern.compile("spiffe://[a-z0-9._-]+/[\\w./-]*[\\w.-]");

    /** An empty, "." or ".." path segment, with which an id could seem to be below a path. */
    private static final Pattern RELATIVE = Pattern.compile("/\\.{0,2}(/|$)");

    private static final int KEY_CERT_SIGN = 5;
    private static final int CRL_SIGN = 6;

    private SpiffeIds() {}

    /** Returns the id, or null unless this is a leaf certificate whose only URI name is a SPIFFE id with a path. */
    static @Nullable String of(X509Certificate certificate) {
        boolean[] usage = certificate.getKeyUsage();
        if (certificate.getBasicConstraints() >= 0 || (usage != null && (usage[KEY_CERT_SIGN] || usage[CRL_SIGN]))) {
            return null;
        }
        List<String> uris = PeerNames.uris(certificate);
        if (uris.size() != 1) {
            return null;
        }
        String id = uris.get(0);
        return ID.matcher(id).matches() && !RELATIVE.matcher(id).find("spiffe://".length()) ? id : null;
    }

    /** @param allowed ids, of which those that end in {@code /*} match all ids below their path */
    static boolean matches(List<String> allowed, X509Certificate certificate) {
        String id = of(certificate);
        return id != null
                && allowed.stream()
                        .anyMatch(each -> each.endsWith("/*")
                                ? id.startsWith(each.substring(0, each.length() - 1))
                                : id.equals(each));
    }
}
