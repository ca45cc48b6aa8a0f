package dev.pando.transport.tls;

import dev.pando.transport.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A host that a certificate names. Parsing does no DNS look-up.
 *
 * @param name a lower-case DNS name, which may begin with {@code *.}, or an IP address as the JDK prints it
 */
public record CertificateHost(String name, boolean isIpAddress) {
    public static final CertificateHost LOCALHOST = new CertificateHost("localhost", false);

    /** The names at which a process reaches its own host. */
    public static final List<CertificateHost> LOOPBACK =
            List.of(LOCALHOST, new CertificateHost("127.0.0.1", true), new CertificateHost("0:0:0:0:0:0:0:1", true));

    private static final String WILDCARD = "*.";
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);

    /** A DNS label that the JDK's host name check accepts. */
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /** Leaves space for a prefix and an extension in a file name of 255 bytes. */
    private static final int MAX_LENGTH = 240;

    /**
     * Parses a wildcard or an entry of {@code --peers}, and ignores the port. An empty host means loopback.
     *
     * @throws IllegalArgumentException if no certificate can be valid for the host
     */
    public static CertificateHost parse(String entry) {
        String text = entry.strip().toLowerCase(Locale.ROOT);
        boolean isWildcard = text.startsWith(WILDCARD);
        String rest = isWildcard ? text.substring(WILDCARD.length()) : text;
        if (rest.contains("*")) {
            throw invalid(text, "a wildcard must be the whole first label, as in *.pando.default.svc");
        }
        if (text.isEmpty()) {
            return LOCALHOST;
        }
        String host = Address.parsePeer(rest).host();
        if (!isWildcard && (host.contains(":") || IPV4.matcher(host).matches())) {
            return ipAddress(host);
        }
        return dnsName(isWildcard ? WILDCARD : "", host.endsWith(".") ? host.substring(0, host.length() - 1) : host);
    }

    private static CertificateHost ipAddress(String host) {
        try {
            // The brackets make a malformed IPv6 address fail instead of being looked up. Certificates hold no zone.
            InetAddress address = InetAddress.getByName(host.contains(":") ? "[" + host.split("%", 2)[0] + "]" : host);
            if (address.isAnyLocalAddress()) {
                throw invalid(host, "give the address at which others reach the member");
            }
            return new CertificateHost(address.getHostAddress(), true);
        } catch (UnknownHostException e) {
            throw invalid(host, "it is not an IPv6 address");
        }
    }

    private static CertificateHost dnsName(String prefix, String host) {
        if (host.length() > MAX_LENGTH) {
            throw invalid(prefix + host, "it is longer than " + MAX_LENGTH + " characters");
        }
        if (host.matches("[0-9.]+")) {
            throw invalid(prefix + host, "it is not an IPv4 address");
        }
        if (!Stream.of(host.split("\\.", -1)).allMatch(LABEL.asMatchPredicate())) {
            throw invalid(prefix + host, "TLS allows only letters, digits and inner hyphens, 1 to 63 between dots");
        }
        return new CertificateHost(prefix + host, false);
    }

    private static IllegalArgumentException invalid(String host, String reason) {
        return new IllegalArgumentException("A certificate cannot name '" + host + "': " + reason + ".");
    }

    /** Returns the hosts whose member certificates are valid for this one, the closest match first. */
    List<CertificateHost> coveredBy() {
        if (LOOPBACK.contains(this)) {
            return Stream.concat(Stream.of(this), LOOPBACK.stream()).toList();
        }
        int dot = name.indexOf('.');
        return isIpAddress || dot < 0
                ? List.of(this)
                : List.of(this, new CertificateHost("*" + name.substring(dot), false));
    }

    public boolean isWildcard() {
        return name.startsWith(WILDCARD);
    }

    /** Returns whether this is a wildcard such as {@code *.pando}, which the JDK accepts but OpenSSL ignores. */
    public boolean isShortWildcard() {
        return isWildcard() && name.indexOf('.', WILDCARD.length()) < 0;
    }
}
