package dev.pando.cli.certs;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.cli.options.TlsDirectory;
import dev.pando.cli.options.TlsDirectory.Pair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directories in {@code DIR-holders}, one for each member and client. Each has copies of its holder's files and of
 * {@code ca.crt}, and no other key. The originals stay in {@code DIR}, which has no subdirectories, because scripts copy
 * and filter its files with patterns such as {@code DIR/*.key}.
 */
record HolderDirectories(TlsDirectory originals) {
    /** Returns the path beside a directory whose name is the directory's name with a suffix. */
    static Path beside(Path directory, String suffix) {
        Path given = directory.normalize();
        boolean hasName = !given.toString().isEmpty() && !given.endsWith("..");
        return Path.of((hasName ? given : directory.toAbsolutePath().normalize()) + suffix);
    }

    Path root() {
        return beside(originals.path(), "-holders");
    }

    Path serialsRoot() {
        return beside(originals.path(), "-replaced-serials");
    }

    /** Returns false if, for example, {@code DIR} is a volume in a read-only container. {@code DIR} must exist. */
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
            AtomicFiles.writeCertificate(ignoreFile, "*\n");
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
            AtomicFiles.writeCertificate(serialsFile(files), String.join("\n", serials) + "\n");
        }
        return serials;
    }

    private Path serialsFile(Pair files) {
        return serialsRoot().resolve(files.name() + ".txt");
    }
}
