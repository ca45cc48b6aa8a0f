package dev.pando.cli.access;

import dev.pando.access.Policy;
import dev.pando.access.PolicyParser;
import dev.pando.cli.certs.Pem;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.TerminalText;
import dev.pando.transport.Principal;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.PeerRoles;
import dev.pando.transport.tls.TlsDirectory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.cert.X509CertificateHolder;

/**
 * Resolves the PRINCIPAL argument of {@link CheckCommand} to the identity that a server would see. The argument is a
 * name such as {@code cert:ann}, a certificate file, or a holder's directory: the directory that {@code pando certs}
 * writes for one member or client.
 */
final class PrincipalArgument {
    private PrincipalArgument() {}

    static Principal parse(String word, Policy policy) throws IOException {
        if (word.matches("(?is)anonymous|(cert|token|spiffe):.*")) {
            return Principal.of(PolicyParser.principalName(word));
        }
        Path file = certificateAt(Path.of(word));
        if (!Files.exists(file)) {
            // The message leaves out the word, in case the user has passed a secret token by mistake.
            throw new IllegalArgumentException(
                    "PRINCIPAL must be cert:NAME, token:NAME, a SPIFFE id, anonymous, or an existing certificate file"
                            + " or holder's directory");
        }
        // PeerRoles takes only the rule for recognizing a member's certificate from the options, not their files.
        TlsOptions defaults = TlsOptions.of(file, file, file);
        PeerRoles roles = new PeerRoles(defaults);
        List<X509Certificate> chain = new ArrayList<>();
        for (X509CertificateHolder certificate : Pem.certificates(file)) {
            chain.add(decode(certificate.getEncoded(), file));
        }
        Principal holder = roles.principalOf(chain.get(0));
        boolean isWithdrawnHolder = !isAuthority(chain.get(0)) && policy.denies(holder);
        if (!isWithdrawnHolder) {
            chain.stream()
                    .filter(PrincipalArgument::isAuthority)
                    .forEach(authority -> rejectIfDenied(roles.principalOf(authority), policy));
        }
        return holder;
    }

    private static boolean isAuthority(X509Certificate certificate) {
        return certificate.getBasicConstraints() >= 0;
    }

    private static void rejectIfDenied(Principal authority, Policy policy) {
        if (policy.denies(authority)) {
            throw new CommandException("a deny line matches the certificate authority "
                    + TerminalText.escape(authority.name()) + " serial:" + authority.serial()
                    + ", but does not withdraw the certificates that it has issued; deny each of those, or rotate the"
                    + " CA. If the line means another certificate, write 'deny serial:HEX of PRINCIPAL'");
        }
    }

    private static Path certificateAt(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return path;
        }
        return new TlsDirectory(path)
                .onlyCertificate()
                .orElseThrow(() -> new IllegalArgumentException(path + " is not the directory of one holder; give a"
                        + " directory named client-NAME or member-HOST, or a certificate file"));
    }

    private static X509Certificate decode(byte[] encoded, Path file) {
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            return (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded));
        } catch (CertificateException e) {
            throw new IllegalArgumentException(file + " holds an invalid certificate: " + e.getMessage(), e);
        }
    }
}
