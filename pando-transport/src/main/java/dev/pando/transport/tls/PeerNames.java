package dev.pando.transport.tls;

import dev.pando.core.membership.MemberId;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The names in an X.509 certificate, which show whether it belongs to a member or a client.
 *
 * @param subject the subject, for messages
 * @param alternatives the subject alternative names in {@code openssl} notation: {@code DNS:…}, {@code IP:…},
 *     {@code URI:…}
 */
public record PeerNames(String subject, Set<String> alternatives) {
    /** The prefix of a name that binds the certificate to the member whose id follows. */
    private static final String BOUND_TO = "URI:pando:member:";

    private static final int DNS = 2;
    private static final int URI = 6;
    private static final int IP = 7;

    static PeerNames of(X509Certificate certificate) {
        Set<String> names = new LinkedHashSet<>();
        for (List<?> name : alternativeNames(certificate)) {
            int kind = (Integer) name.get(0);
            String prefix =
                    switch (kind) {
                        case DNS -> "DNS:";
                        case URI -> "URI:";
                        case IP -> "IP:";
                        default -> "";
                    };
            if (!prefix.isEmpty()) {
                names.add(prefix + name.get(1));
            }
        }
        return new PeerNames(certificate.getSubjectX500Principal().toString(), names);
    }

    private static Collection<List<?>> alternativeNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    /** Returns whether this is a member certificate and not a client certificate. */
    public boolean isMember(String memberMark) {
        return alternatives.contains(memberMark) || alternatives.stream().anyMatch(name -> name.startsWith(BOUND_TO));
    }

    /** Returns whether the member may use this certificate: it is bound to that member or to none. */
    public boolean mayBe(MemberId member) {
        return alternatives.contains(BOUND_TO + member)
                || alternatives.stream().noneMatch(name -> name.startsWith(BOUND_TO));
    }

    @Override
    public String toString() {
        return "'" + subject + "' ("
                + (alternatives.isEmpty() ? "no alternative names" : String.join(", ", alternatives)) + ")";
    }
}
