package dev.pando.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the Markdown pages in the repository root, {@code docs} and {@code dev/benchmarks/compare}. */
public final class Pages {
    private Pages() {}

    /** @param root the repository root */
    public static List<Page> read(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> top = Files.list(root);
                Stream<Path> docs = Files.walk(root.resolve("docs"));
                Stream<Path> compare = Files.walk(root.resolve("dev/benchmarks/compare"))) {
            Stream.of(top, docs, compare)
                    .flatMap(each -> each)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .forEach(files::add);
        }
        List<Page> pages = new ArrayList<>();
        for (Path file : files) {
            pages.add(Page.read(root, file));
        }
        return pages;
    }
}
