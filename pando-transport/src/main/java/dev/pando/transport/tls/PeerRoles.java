package dev.pando.transport.tls;

import dev.pando.transport.Principal;
import dev.pando.transport.TlsOptions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a certificate from a trusted CA belongs to a member, a client or neither. Immutable.
 *
 * <p>The member mark is a subject alternative name. Extended key usage would make every client a member, because most
 * CAs set both usages, and addresses change.
 */
public final class PeerRoles {
    private final TlsOptions options;

    public PeerRoles(TlsOptions options) {
        this.options = options;
    }

    /**
     * Returns the options with the default for {@link TlsOptions#spiffeMembers} applied: the server's own id. A client
     * has no such default, because the other holders of its id could then pose as members.
     */
    static TlsOptions withOwnId(TlsOptions options, X509Certificate own) {
        String id = SpiffeIds.of(own);
        boolean isDefault =
                options.spiffeMembers().isEmpty() && options.memberMark().equals(TlsOptions.MEMBER);
        return isDefault && id != null ? options.spiffeMembers(List.of(id)) : options;
    }

    private boolean usesSpiffe() {
        return !options.spiffeMembers().isEmpty();
    }

    /** Returns the name that the member at this host must have a certificate for, or null if its SPIFFE id suffices. */
    @Nullable String expectedName(String host) {
        if (options.expectedName() != null || usesSpiffe()) {
            return options.expectedName();
        }
        int zone = host.indexOf('%'); // certificates do not contain the zone of an IPv6 address
        return zone < 0 ? host : host.substring(0, zone);
    }

    public boolean isMember(X509Certificate certificate) {
        return usesSpiffe()
                ? SpiffeIds.matches(options.spiffeMembers(), certificate)
                : PeerNames.of(certificate).isMember(options.memberMark());
    }

    /**
     * Returns the name that a trusted certificate proves: its SPIFFE id, else {@code cert:} and its common name. With
     * no common name or several, the name is only {@code cert:}, to which an access file cannot grant a role.
     */
    public static String principalName(X509Certificate certificate) {
        String spiffeId = SpiffeIds.of(certificate);
        return spiffeId != null ? spiffeId : "cert:" + CommonNames.of(certificate.getSubjectX500Principal());
    }

    public Principal principalOf(X509Certificate certificate) {
        return new Principal(
                principalName(certificate), certificate.getSerialNumber().toString(16), isMember(certificate));
    }

    /** Returns whether the certificate's holder may connect at all, as a client or a member. */
    public boolean admits(X509Certificate certificate) {
        return (!usesSpiffe() && options.spiffeClients().isEmpty())
                || isMember(certificate)
                || SpiffeIds.matches(options.spiffeClients(), certificate);
    }

    /** Returns what a member certificate needs, as a clause for messages. */
    public String memberRequirement() {
        return "a member certificate must "
                + (usesSpiffe()
                        ? "be a leaf certificate whose only URI name is the SPIFFE id "
                                + String.join(" or ", options.spiffeMembers()) + " (--tls-spiffe-member)"
                        : "have the subject alternative name " + options.memberMark());
    }

    /** @throws CertificateException if the certificate is not a member's */
    void checkMember(X509Certificate certificate) throws CertificateException {
        if (!isMember(certificate)) {
            throw new CertificateException("the peer presented a client certificate, but " + memberRequirement()
                    + "; this one is for " + PeerNames.of(certificate) + spiffeHint(certificate));
        }
    }

    CertificateException nameMismatch(X509Certificate certificate, String expected) {
        return new CertificateException("the peer's certificate is not for " + expected + " but for "
                + PeerNames.of(certificate) + "; add the name to the certificate, connect using a name that it has,"
                + " or set the expected name (--tls-name)" + spiffeHint(certificate));
    }

    private String spiffeHint(X509Certificate certificate) {
        return usesSpiffe() || SpiffeIds.of(certificate) == null
                ? ""
                : "; to recognise members by SPIFFE id instead, list their ids (--tls-spiffe-member)";
    }
}
