package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/** Checks the documented size of the jars that an application needs. {@code -Dpando.updateFootprint} rewrites it. */
final class FootprintTest {
    private static final Pattern FIGURE = Pattern.compile("(?<=Jars needed with TCP \\| )\\d+ \\(([\\d.]+) MB\\)");

    @Test
    void documentedSizeMatchesTheJars() throws IOException, URISyntaxException {
        List<Path> jars = new ArrayList<>(List.of(jarOf(Logger.class), jarOf(NullMarked.class)));
        Project.published().stream()
                .filter(module -> PackagesTest.LIBRARY.contains(module.artifact()))
                .forEach(module -> jars.add(module.jar()));
        double megabytes = jars.stream().mapToLong(jar -> jar.toFile().length()).sum() / 1e6;
        Path page = Project.root().folder().resolve("docs/performance.md");
        if (Boolean.getBoolean("pando.updateFootprint")) {
            String figure = String.format(Locale.ROOT, "%d (%.1f MB)", jars.size(), megabytes);
            Files.writeString(page, FIGURE.matcher(Files.readString(page)).replaceFirst(figure));
        }

        MatchResult documented =
                FIGURE.matcher(Files.readString(page)).results().findFirst().orElseThrow();
        assertThat(Double.parseDouble(documented.group(1)))
                .as("the size in %s; update it with mvn verify -Dpando.updateFootprint", page)
                .isCloseTo(megabytes, withinPercentage(5));
    }

    private static Path jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
