package dev.pando.docs;

import static dev.pando.docs.Programs.nextLine;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program of the log's page as three processes, and follows the page's steps. */
@Tag("slow")
@Tag("real-clock")
final class LogPageTest {
    @TempDir
    Path folder;

    private final List<Process> processes = new ArrayList<>();

    @BeforeEach
    void compile() throws IOException {
        String program = Documentation.PAGES.stream()
                .filter(page -> page.name().equals("docs/guide/log.md"))
                .flatMap(page -> page.snippets().stream())
                .map(Snippet::text)
                .filter(text -> text.contains("class Chat"))
                .findFirst()
                .orElseThrow();
        Path source = Files.writeString(folder.resolve("Chat.java"), program);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();
    }

    @AfterEach
    void killAll() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void membersJoinAppendCompactRestartLeaveAndJoinAgain() throws Exception {
        int firstPort = Scene.freePort();
        int secondPort = Scene.freePort(firstPort);
        int thirdPort = Scene.freePort(firstPort, secondPort);
        String seed = "localhost:" + firstPort;

        Process first = start(":" + firstPort);
        type(first, "hello");
        String hello = nextLine(first);
        assertThat(hello).matches("\\d+: hello");
        Process second = start(":" + secondPort, seed);
        assertThat(nextLine(second)).isEqualTo(hello);
        Process third = start(":" + thirdPort, seed);
        assertThat(nextLine(third)).isEqualTo(hello);

        type(third, "/compact");
        String compacted = nextLine(third);
        assertThat(compacted).startsWith("Compacted up to entry ");
        third.destroyForcibly().waitFor();
        type(second, "without the third");
        String missed = nextLine(second);
        Process restarted = start(":" + thirdPort, seed);
        assertThat(nextLine(restarted)).isEqualTo(compacted.replace("Compacted", "Restored 1 lines,"));
        assertThat(nextLine(restarted)).isEqualTo(missed);

        type(second, "/leave");
        assertThat(second.waitFor()).isZero();
        Process returned = start(":" + secondPort, seed);
        type(returned, "back again");
        assertThat(List.of(nextLine(first), nextLine(first)))
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo(missed),
                        line -> assertThat(line).endsWith(": back again"));
    }

    private Process start(String... arguments) throws IOException {
        Process process = Programs.builder(folder, "Chat", arguments)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        processes.add(process);
        return process;
    }

    private static void type(Process process, String line) throws IOException {
        process.outputWriter(UTF_8).append(line).append('\n').flush();
    }
}
