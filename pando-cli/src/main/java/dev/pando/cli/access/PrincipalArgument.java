package dev.pando.cli.access;

import dev.pando.access.PolicyParser;
import dev.pando.cli.certs.Pem;
import dev.pando.cli.options.TlsDirectory;
import dev.pando.transport.Principal;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.PeerRoles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

/**
 * Resolves the PRINCIPAL argument of {@link CheckCommand} to the identity that a server would see. The argument is a
 * name such as {@code cert:ann}, a certificate file, or a holder's directory: the directory that {@code pando certs}
 * writes for one member or client.
 */
final class PrincipalArgument {
    private PrincipalArgument() {}

    static Principal parse(String word) throws IOException {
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
        return new PeerRoles(defaults).principalOf(firstCertificate(file));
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

    private static X509Certificate firstCertificate(Path file) throws IOException {
        byte[] encoded = Pem.certificates(file).get(0).getEncoded();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            return (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded));
        } catch (CertificateException e) {
            throw new IllegalArgumentException(file + " holds an invalid certificate: " + e.getMessage(), e);
        }
    }
}
