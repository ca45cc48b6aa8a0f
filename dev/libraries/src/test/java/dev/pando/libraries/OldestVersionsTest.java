package dev.pando.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.libraries.app.Service;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One service gives the same results and the same JSON with each combination of SLF4J and Jackson. */
@Tag("real-clock")
@Tag("slow")
final class OldestVersionsTest {
    static final String RECEIPT = ("{'number':1,'commands':[{'@type':'Place','at':'1970-01-01T00:00:00Z',"
                    + "'deliveries':{'1970-01-01':2},'then':{'@type':'Cancel'}}],'note':null}")
            .replace('\'', '"');

    @TempDir
    Path dir;

    static List<String> expected(boolean servesHttp) {
        return List.of(
                RECEIPT, "1 orders", "visits: 1", "meters: true", "hosted: 1", servesHttp ? "HTTP: true" : "no HTTP");
    }

    private void assertServes(Libraries libraries, boolean servesHttp) throws Exception {
        List<String> flags = List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=debug");
        Libraries.Output output =
                libraries.run(dir, flags, Service.class, dir.toString(), Boolean.toString(servesHttp));

        assertThat(output.lines()).isEqualTo(expected(servesHttp));
        assertThat(output.log())
                .containsPattern("INFO .*Member - .* member=\\w+ group=a term=\\d+")
                .doesNotContain("NoSuchMethodError", "NoClassDefFoundError", "member={}", "JSON codec");
    }

    @Test
    void slf4j1WithJackson2() throws Exception {
        assertServes(
                Libraries.CURRENT
                        .without("slf4j-", "jackson-")
                        .withOldest("slf4j-1")
                        .withOldest("jackson-2"),
                true);
    }

    @Test
    void slf4j2WithOnlyJackson3() throws Exception {
        Libraries others = Libraries.CURRENT.without("slf4j-", "jackson-core", "jackson-data", "jackson-module");
        assertServes(others.withOldest("slf4j-2").withOldest("jackson-3"), false);
    }

    @Test
    void bothJacksonLinesWithTheModulesOfJackson2() throws Exception {
        assertServes(Libraries.CURRENT.withOldest("jackson-3"), true);
    }

    @Test
    void theManualNamesTheTestedVersions() throws Exception {
        String manual = Files.readString(Path.of("../../docs/guide/libraries.md"));
        Stream.of("slf4j-1", "slf4j-2", "jackson-2", "jackson-for-services", "jackson-3", "sqlite-jdbc")
                .flatMap(library -> Libraries.oldest(library).stream())
                .map(jar -> jar.getFileName().toString().replaceAll(".*-|\\.jar", ""))
                .forEach(version -> assertThat(manual).contains("| " + version + " |"));
    }
}
