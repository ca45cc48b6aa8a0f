package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jar and the archive carry the licence text of every library that the jar contains. */
final class LicencesTest {

    private static final String APACHE = "TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION";
    private static final String BSD = "Redistributions in binary form must reproduce";
    private static final String MIT = "Permission is hereby granted";

    /** For each library that is not under the Apache License, the phrases that one file must contain. */
    private static final Map<String, List<String>> TEXTS = Map.ofEntries(
            Map.entry("ch.qos.logback", List.of("Eclipse Public License - v 2.0", "Grant of Rights")),
            Map.entry("de.siegmar", List.of("Oliver Siegmar", MIT)),
            Map.entry("me.tongfei", List.of("Tongfei Chen", MIT)),
            Map.entry("org.bouncycastle", List.of("Legion of the Bouncy Castle", MIT)),
            Map.entry("org.hdrhistogram", List.of("Gil Tene", BSD)),
            Map.entry("org.jline", List.of("JLine", BSD)),
            Map.entry("org.latencyutils", List.of()), // public domain
            Map.entry("org.reactivestreams", List.of()), // MIT-0 needs no notice
            Map.entry("org.slf4j", List.of("QOS.ch", MIT)),
            Map.entry("Protocol Buffers", List.of("Google Inc.", BSD)),
            Map.entry("uPlot", List.of("Leon Sorokin", MIT)));

    @Test
    void eachBundledLibraryHasItsText(@TempDir Path dir) throws Exception {
        Path home = Installation.in(dir).home();
        // The file has an introduction, and then one paragraph for each library.
        String[] paragraphs = Files.readString(home.resolve("THIRD-PARTY.txt")).split("\\R\\R", -1);
        List<String> libraries = Stream.of(paragraphs).skip(1).toList();
        try (FileSystem jar = FileSystems.newFileSystem(home.resolve("lib/pando.jar"))) {
            for (List<String> texts : List.of(licencesIn(jar.getPath("/")), licencesIn(home.resolve("licenses")))) {
                assertThat(libraries)
                        .hasSizeGreaterThan(20)
                        .as("libraries without their text; add it to the CLI's META-INF/licenses, and to TEXTS")
                        .allMatch(library -> hasText(library, texts));
            }
        }
    }

    private static boolean hasText(String library, List<String> texts) {
        String name = library.split("[:,\\r\\n]", 2)[0];
        List<String> phrases = library.contains("Apache") ? List.of(APACHE) : TEXTS.get(name);
        return phrases != null
                && texts.stream().anyMatch(text -> phrases.stream().allMatch(text::contains));
    }

    private static boolean isLicenceFile(Path path) {
        String name = path.toString().toLowerCase(Locale.ROOT);
        return name.contains("license") && !name.endsWith("class") && Files.isRegularFile(path);
    }

    private static List<String> licencesIn(Path root) throws IOException {
        List<String> texts = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(LicencesTest::isLicenceFile).toList()) {
                texts.add(Files.readString(file).replaceAll("\\s+", " "));
            }
        }
        return texts;
    }
}
