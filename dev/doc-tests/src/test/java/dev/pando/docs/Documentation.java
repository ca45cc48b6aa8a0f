package dev.pando.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Gives tests access to the repository's pages and sources. */
final class Documentation {
    static final Path ROOT =
            Path.of(System.getProperty("pando.root")).toAbsolutePath().normalize();

    static final List<Page> PAGES = pages();

    private Documentation() {}

    private static List<Page> pages() {
        try {
            return Pages.read(ROOT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all Java sources, including tests. */
    static List<Path> sources() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> !ROOT.relativize(file).toString().contains("target"))
                    .toList();
        }
    }
}
