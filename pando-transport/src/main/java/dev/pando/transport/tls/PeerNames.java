package dev.pando.transport.tls;

import dev.pando.core.membership.MemberId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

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

    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    private static final Pattern IP_LITERAL = Pattern.compile(".*:.*|(" + OCTET + "\\.){3}" + OCTET);

    private static final int DNS = 2;
    private static final int URI = 6;
    private static final int IP = 7;

    static PeerNames of(X509Certificate certificate) {
        Set<String> names = new LinkedHashSet<>();
        for (List<?> name : alternativeNames(certificate)) {
            int kind = (Integer) name.get(0);
            String prefix = switch (kind) {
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

    /** Returns the certificate's URI names, including duplicates. */
    static List<String> uris(X509Certificate certificate) {
        return alternativeNames(certificate).stream()
                .filter(name -> name.get(0).equals(URI))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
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
    boolean isMember(String memberMark) {
        return alternatives.contains(memberMark) || alternatives.stream().anyMatch(name -> name.startsWith(BOUND_TO));
    }

    /** Returns whether the member may use this certificate: it is bound to that member or to none. */
    public boolean mayBe(MemberId member) {
        return alternatives.contains(BOUND_TO + member)
                || alternatives.stream().noneMatch(name -> name.startsWith(BOUND_TO));
    }

    /**
     * Returns whether an alternative name matches the host (RFC 9525, section 6). A wildcard stands for the whole first
     * label of a DNS name, and the subject is ignored.
     */
    boolean isFor(String host) {
        if (IP_LITERAL.matcher(host).matches()) {
            try {
                // The brackets make a malformed IPv6 address fail instead of being looked up.
                InetAddress address = InetAddress.getByName(host.contains(":") ? "[" + host + "]" : host);
                return alternatives.contains("IP:" + address.getHostAddress());
            } catch (UnknownHostException e) {
                return false;
            }
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        int dot = name.indexOf('.');
        return alternatives.stream()
                .anyMatch(each -> each.equalsIgnoreCase("DNS:" + name)
                        || (dot > 0 && each.equalsIgnoreCase("DNS:*" + name.substring(dot))));
    }

    @Override
    public String toString() {
        return "'" + subject + "' ("
                + (alternatives.isEmpty() ? "no alternative names" : String.join(", ", alternatives)) + ")";
    }
}
