package dev.pando.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Keeps the comparison's list of differences equal to the manual's. */
final class AcceptedDifferenceTest {
    private static final Path MANUAL = Path.of(System.getProperty("pando.root", ".."), "docs/reference/jdbc.md");

    @Test
    void manualListsTheSameDifferencesInTheSameOrder() throws IOException {
        List<String> items = Files.readAllLines(MANUAL).stream()
                .dropWhile(line -> !line.equals("## Differences from plain SQLite"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> !line.isBlank())
                .toList();

        assertThat(items)
                .zipSatisfy(
                        List.of(AcceptedDifference.values()),
                        (item, difference) -> assertThat(item).startsWith("- " + difference.opening));
    }
}
