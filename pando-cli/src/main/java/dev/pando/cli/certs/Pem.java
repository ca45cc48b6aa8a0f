package dev.pando.cli.certs;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.encoding.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/** Reads and formats certificates and private keys as PEM (RFC 7468). */
public final class Pem {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int LINE_LENGTH = 64;

    private Pem() {}

    static String format(String label, byte[] content) {
        String text = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
    }

    /** Returns the file's certificates in order; at least one. */
    public static List<X509CertificateHolder> certificates(Path file) throws IOException {
        return read(file, X509CertificateHolder.class, "certificate");
    }

    static PrivateKeyInfo key(Path file) throws IOException {
        return read(file, PrivateKeyInfo.class, "unencrypted private key").get(0);
    }

    private static <T> List<T> read(Path file, Class<T> type, String description) throws IOException {
        List<T> found = new ArrayList<>();
        String text = textOf(file);
        try (PEMParser parser = new PEMParser(new StringReader(text))) {
            for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
                Object content = next instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : next;
                if (type.isInstance(content)) {
                    found.add(type.cast(content));
                }
            }
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            throw new CommandException(ExitCode.FAILED, file + " is not valid PEM; restore it from a copy", e);
        }
        if (found.isEmpty()) {
            throw new CommandException(file + " holds no " + description + " in PEM format; restore it from a copy");
        }
        return found;
    }

    private static String textOf(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new CommandException(file + " is a directory; expected a PEM file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Utf8Text.decode(in.readNBytes(MAX_FILE_BYTES), "the PEM file " + file)
                    .replace("\ufeff", "")
                    .replace('\u00a0', ' ')
                    .lines()
                    .map(String::strip)
                    .collect(Collectors.joining("\n"));
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
    }
}
