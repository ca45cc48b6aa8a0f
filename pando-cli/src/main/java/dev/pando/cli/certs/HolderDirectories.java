package dev.pando.cli.certs;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.cli.options.TlsDirectory;
import dev.pando.cli.options.TlsDirectory.Pair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The directories below {@code holders}, one for each member and client. Each has copies of its holder's files and of
 * {@code ca.crt}, and no other key. The originals stay in the parent directory, which is also a valid {@code --tls-dir}.
 */
record HolderDirectories(TlsDirectory originals) {
    Path root() {
        return originals.path().resolve("holders");
    }

    /** Brings a holder's copies up to date, and returns their directory. */
    Path update(Pair files) throws IOException {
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

    /** Call this before the certificate is replaced, so that a crash cannot lose its serial number. */
    void recordReplacement(Pair files, String serial) throws IOException {
        List<String> serials = new ArrayList<>(replacedSerials(files));
        if (!serials.contains(serial)) {
            serials.add(serial);
            AtomicFiles.writeCertificate(serialsFile(files), String.join("\n", serials) + "\n");
        }
    }

    private Path serialsFile(Pair files) {
        return originals.path().resolve("replaced-serials").resolve(files.name() + ".txt");
    }
}
