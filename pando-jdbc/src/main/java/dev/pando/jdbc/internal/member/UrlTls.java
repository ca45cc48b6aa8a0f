package dev.pando.jdbc.internal.member;

import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.TlsDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the options of a URL that name the certificates of a member or a client. Stateless. */
final class UrlTls {
    private static final String DIRECTORY = "tls-dir";
    private static final List<String> FILES = List.of("tls-cert", "tls-key", "tls-ca");

    static final List<String> NAMES =
            Stream.concat(FILES.stream(), Stream.of(DIRECTORY)).toList();

    /** Chooses this process's certificate and key in a directory that may have several. */
    interface Choice {
        TlsDirectory.Pair in(TlsDirectory directory) throws IOException;
    }

    private UrlTls() {}

    /** Returns null if the options name no certificate. */
    static @Nullable TlsOptions of(Map<String, String> options, Choice choice) {
        List<Path> files = FILES.stream()
                .filter(options::containsKey)
                .map(name -> Path.of(options.get(name)))
                .toList();
        String directory = options.get(DIRECTORY);
        if (directory != null && !files.isEmpty()) {
            throw new IllegalArgumentException("The option tls-dir replaces " + FILES + ". Remove those.");
        }
        if (directory != null) {
            return of(new TlsDirectory(Path.of(directory)), choice);
        }
        if (files.isEmpty()) {
            return null;
        }
        if (files.size() < FILES.size()) {
            throw new IllegalArgumentException("TLS needs the option tls-dir, or all of the options " + FILES + ".");
        }
        return TlsOptions.of(files.get(0), files.get(1), files.get(2));
    }

    private static TlsOptions of(TlsDirectory directory, Choice choice) {
        if (!Files.isDirectory(directory.path())) {
            throw new IllegalArgumentException(directory.describeAbsence());
        }
        try {
            TlsDirectory.Pair own = choice.in(directory);
            return TlsOptions.of(own.certificate(), own.key(), directory.authorities());
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read the TLS directory " + directory.path() + ".", e);
        }
    }
}
