package dev.pando.cli.certs;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.transport.tls.TlsDirectory;
import dev.pando.transport.tls.TlsDirectory.Pair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a directory for each <i>holder</i> of a certificate, which is one member or client. {@code pando certs} writes
 * all certificates and keys to one directory, {@code DIR}, but a holder must receive no key but its own. Its directory
 * in {@code DIR-holders} therefore has copies of only its certificate and key, and of {@code ca.crt}.
 *
 * <p>This class also records the serial numbers of replaced certificates in {@code DIR-replaced-serials}, so that an
 * operator can still deny those certificates.
 *
 * <p>Both directories are beside {@code DIR} instead of inside it. Scripts filter its files with patterns such as
 * {@code DIR/*.key}, and would miss keys in a subdirectory.
 */
record HolderDirectories(TlsDirectory originals) {
    /** Appends a suffix to a directory's name. A path such as {@code .} or {@code ..} is first made absolute. */
    static Path beside(Path directory, String suffix) {
        Path given = directory.normalize();
        boolean hasName = !given.toString().isEmpty() && !given.endsWith("..");
        Path named = hasName ? given : directory.toAbsolutePath().normalize();
        return Path.of(named + suffix);
    }

    Path root() {
        return beside(originals.path(), "-holders");
    }

    Path serialsRoot() {
        return beside(originals.path(), "-replaced-serials");
    }

    /**
     * Returns whether a directory beside {@code DIR} can be written or created. It cannot if, for example, {@code DIR}
     * is the only writable volume of a container. {@code DIR} must exist.
     */
    static boolean canWrite(Path root) {
        Path existing = Files.exists(root) ? root : root.toAbsolutePath().getParent();
        return existing != null && Files.isDirectory(existing) && Files.isWritable(existing);
    }

    /** Brings a holder's copies up to date, and returns their directory; null if it cannot be written. */
    @Nullable Path update(Pair files) throws IOException {
        if (!canWrite(root())) {
            return null;
        }
        Path ignoreFile = root().resolve(".gitignore");
        if (!Files.exists(ignoreFile)) { // a repository that ignores DIR must not pick up the copied keys
            AtomicFiles.writePublic(ignoreFile, "*\n");
        }
        TlsDirectory own = new TlsDirectory(root().resolve(files.name()));
        Pair copies = new Pair(own.path(), files.name());
        AtomicFiles.copyCertificate(originals.authorities(), own.authorities());
        if (Files.isReadable(files.key())) { // the key may have been handed to its owner
            AtomicFiles.copyKey(files.key(), copies.key());
        }
        AtomicFiles.copyCertificate(files.certificate(), copies.certificate());
        return own.path();
    }

    /** Returns the serial numbers of the holder's earlier certificates, each of which is valid until it expires. */
    List<String> replacedSerials(Pair files) throws IOException {
        Path file = serialsFile(files);
        return Files.exists(file) ? Files.readAllLines(file, US_ASCII) : List.of();
    }

    /**
     * Adds to the replaced serial numbers, and returns all of them. Call this before the certificate is replaced, so that
     * a crash cannot lose its serial number.
     */
    List<String> recordReplacement(Pair files, String serial) throws IOException {
        List<String> serials = new ArrayList<>(replacedSerials(files));
        if (!serials.contains(serial)) {
            serials.add(serial);
        }
        if (canWrite(serialsRoot())) {
            AtomicFiles.writePublic(serialsFile(files), String.join("\n", serials) + "\n");
        }
        return serials;
    }

    private Path serialsFile(Pair files) {
        return serialsRoot().resolve(files.name() + ".txt");
    }
}
