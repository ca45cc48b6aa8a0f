package dev.pando.transport.tls;

import dev.pando.core.encoding.Utf8Text;
import dev.pando.transport.internal.Failures;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A PEM file (RFC 7468) in UTF-8: blocks between BEGIN and END lines, with any text around them.
 *
 * @param path the file's path, for messages
 * @param content the file's bytes, from a single read
 */
record PemFile(Path path, ByteBuffer content) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+|RSA-PSS PRIVATE KEY)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    private static final Set<String> CERTIFICATE = Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");

    /** @param text the text between the BEGIN and END lines */
    record Block(String label, String text) {
        byte[] decoded(Path path) throws UnusableFileException {
            try {
                return Base64.getMimeDecoder().decode(text.strip());
            } catch (IllegalArgumentException e) { // not chained: its message may quote part of a key
                throw new UnusableFileException(path + " has a " + label
                        + " block that is not valid Base64: check whether the file was truncated or edited.");
            }
        }

        /** Returns only the label, so that key material never appears in a message. */
        @Override
        public String toString() {
            return label;
        }
    }

    static PemFile read(Path path) throws UnusableFileException {
        byte[] bytes = FileBytes.read(path, "PEM file");
        String store = StoreContent.typeOf(bytes);
        if (store != null) {
            throw new UnusableFileException(path + " is a " + store + " store, not a PEM file: give it as the key store"
                    + " or the trust store (--tls-keystore, --tls-truststore).");
        }
        return new PemFile(path, ByteBuffer.wrap(bytes).asReadOnlyBuffer());
    }

    private String text() throws UnusableFileException {
        byte[] bytes = new byte[content.remaining()];
        content.duplicate().get(bytes);
        try {
            return Utf8Text.decode(bytes, "The PEM file " + path);
        } catch (IllegalArgumentException e) {
            throw new UnusableFileException(e.getMessage() + " If it is in DER format, convert it to PEM.", e);
        }
    }

    List<Block> blocks() throws UnusableFileException {
        Matcher matcher = BLOCK.matcher(text().replace('\u00a0', ' ')); // text from a web page has no-break spaces
        List<Block> blocks = new ArrayList<>();
        while (matcher.find()) {
            blocks.add(new Block(matcher.group(1), matcher.group(2)));
        }
        return blocks;
    }

    /** Returns the file's certificates in order; at least one. */
    List<X509Certificate> certificates() throws UnusableFileException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks()) {
            if (CERTIFICATE.contains(block.label())) {
                certificates.add(certificate(block));
            }
        }
        if (certificates.isEmpty()) {
            throw new UnusableFileException(path
                    + " contains no certificate: expected a block that begins with -----BEGIN CERTIFICATE-----, but"
                    + " found " + (blocks().isEmpty() ? "none" : blocks()) + ".");
        }
        return certificates;
    }

    private X509Certificate certificate(Block block) throws UnusableFileException {
        InputStream in = new ByteArrayInputStream(block.decoded(path));
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        } catch (CertificateException e) {
            throw new UnusableFileException(
                    path + " has a certificate that can't be read: " + Failures.messageOf(e) + ".", e);
        }
    }
}
