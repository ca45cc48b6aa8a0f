package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the application from the getting-started guide as two processes and checks that they replicate. */
final class GettingStartedTest {
    private static final int LINES_AT_MOST = 10;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    @Timeout(60)
    void tenLinesMakeAClusterThatReplicates() throws Exception {
        String program = program();
        assertThat(program.lines().filter(line -> !line.isBlank())).hasSizeLessThanOrEqualTo(LINES_AT_MOST);
        Path source = Files.writeString(folder.resolve("App.java"), program);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString()))
                .isZero();

        try (App first = new App("127.0.0.1:0")) {
            String hello = first.line();
            assertThat(hello).endsWith(": hello from 127.0.0.1:0");
            try (App second = new App("127.0.0.1:0", first.address())) {
                assertThat(second.line()).isEqualTo(hello);
                assertThat(second.line()).isEqualTo(first.line()).isNotEqualTo(hello);
            }
        }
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

    /** One process of the application, with its own working directory. */
    private final class App implements AutoCloseable {
        private final Path home = Files.createTempDirectory(folder, "app");
        private final Process process;
        private final BufferedReader out;

        App(String... arguments) throws IOException {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx256m",
                    "-cp",
                    folder + File.pathSeparator + System.getProperty("java.class.path"),
                    "App"));
            command.addAll(List.of(arguments));
            process = new ProcessBuilder(command)
                    .directory(home.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            out = process.inputReader(StandardCharsets.UTF_8);
        }

        String line() throws IOException {
            return String.valueOf(out.readLine());
        }

        /** Returns the member's address. The data directory is named after the port. */
        String address() throws IOException {
            try (Stream<Path> data = Files.list(home.resolve("pando-data"))) {
                return "127.0.0.1:" + data.findFirst().orElseThrow().getFileName();
            }
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().orTimeout(10, TimeUnit.SECONDS).join();
        }
    }
}
