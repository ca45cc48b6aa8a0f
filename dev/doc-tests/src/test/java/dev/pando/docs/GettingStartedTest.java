package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the application from the getting-started guide as two processes, twice, and checks that they replicate. */
@Tag("slow")
@Tag("real-clock")
final class GettingStartedTest {
    private static final int LINES_AT_MOST = 10;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void tenLinesMakeAClusterThatReplicatesAndRunsAgainInTheSameDirectory() throws Exception {
        String program = program();
        assertThat(program.lines().filter(line -> !line.isBlank())).hasSizeLessThanOrEqualTo(LINES_AT_MOST);
        Path source = Files.writeString(folder.resolve("App.java"), program);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString()))
                .isZero();
        int port = Scene.freePort();
        String one = ":" + port;
        String two = ":" + Scene.freePort(port);

        List<String> firstRun = new ArrayList<>();
        try (App first = new App(one)) {
            firstRun.add(first.line());
            try (App second = new App(two, "localhost" + one)) {
                firstRun.add(first.line());
                assertThat(List.of(second.line(), second.line())).isEqualTo(firstRun);
            }
        }
        assertThat(withoutIndexes(firstRun)).containsExactly("hello from " + one, "hello from " + two);

        try (App first = new App(one);
                App second = new App(two, "localhost" + one)) {
            List<String> secondRun = List.of(first.line(), first.line(), first.line(), first.line());
            assertThat(secondRun.subList(0, 2)).isEqualTo(firstRun);
            assertThat(withoutIndexes(secondRun.subList(2, 4)))
                    .containsExactlyInAnyOrder("hello from " + one, "hello from " + two);
            assertThat(List.of(second.line(), second.line(), second.line(), second.line()))
                    .isEqualTo(secondRun);
        }
    }

    private static List<String> withoutIndexes(List<String> lines) {
        return lines.stream().map(line -> line.replaceFirst("^\\d+: ", "")).toList();
    }

    private static String program() {
        return Documentation.PAGES.stream()
                .filter(page -> page.name().equals("docs/guide/getting-started.md"))
                .flatMap(page -> page.snippets().stream())
                .filter(snippet -> snippet.language().equals("java"))
                .findFirst()
                .orElseThrow()
                .text();
    }

    /** One process of the application. All processes share a working directory. */
    private final class App implements AutoCloseable {
        private final Process process;
        private final BufferedReader out;

        App(String... arguments) throws IOException {
            process = Programs.builder(folder, "App", arguments)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            out = process.inputReader(StandardCharsets.UTF_8);
        }

        String line() throws IOException {
            return String.valueOf(out.readLine());
        }

        @Override
        public void close() {
            process.destroyForcibly()
                    .onExit()
                    .orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
