package dev.pando.http.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.http.HttpServer;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsoleFilesTest {
    private static final Pattern PRELOADED = Pattern.compile("<link rel=\"modulepreload\" href=\"\\./([^\"]+)\" />");
    private static final Pattern IMPORTED = Pattern.compile("from \"\\./([^\"]+)\";");

    /** Without preloading, a browser would discover the modules one at a time and render later. */
    @Test
    void eachPagePreloadsAllModulesThatItImports() {
        assertThat(find(PRELOADED, "index.html")).containsExactlyElementsOf(importsOf("main.js"));
        assertThat(find(PRELOADED, "host.html")).containsExactlyElementsOf(importsOf("host.js"));
    }

    @Test
    void everyModuleIsUsed() throws IOException, URISyntaxException {
        Set<String> used = new TreeSet<>(List.of("main.js", "host.js"));
        used.addAll(importsOf("main.js"));
        used.addAll(importsOf("host.js"));
        Path page = Path.of(Objects.requireNonNull(HttpServer.class.getResource("console/index.html"))
                .toURI());
        try (Stream<Path> files = Files.list(page.resolveSibling("."))) {
            assertThat(files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".js")))
                    .containsExactlyInAnyOrderElementsOf(used);
        }
    }

    private static Set<String> importsOf(String module) {
        Set<String> all = new TreeSet<>(find(IMPORTED, module));
        find(IMPORTED, module).forEach(imported -> all.addAll(importsOf(imported)));
        return all;
    }

    private static List<String> find(Pattern pattern, String file) {
        String text = new String(PlainEndpoints.resource("console/" + file).orElseThrow(), UTF_8);
        return pattern.matcher(text).results().map(found -> found.group(1)).toList();
    }
}
