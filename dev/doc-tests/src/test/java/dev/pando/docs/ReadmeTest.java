package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's examples as programs, changing only their addresses. */
@Tag("slow")
@Tag("real-clock")
final class ReadmeTest {
    private static final String PROGRAM = """
        import static java.nio.charset.StandardCharsets.UTF_8;
        import dev.pando.*;
        import dev.pando.service.*;
        import java.util.*;

        public class Readme {
            public static void main(String[] args) {
                %s
            }
        }
        """;

    @TempDir
    Path folder;

    @Test
    void theLogRunsTwiceInOneDirectory() throws Exception {
        int port = Scene.freePort();
        int other = Scene.freePort(port);
        String example = example("Raft.start(").replace(":10240", ":" + port).replace(":10241", ":" + other);
        compile(example + """

            System.out.println(new String(entry.payload(), UTF_8) + "; voters: " + seed.roster().voters().size());
            """);

        assertThat(runToEnd()).isEqualTo("hello, world; voters: 1");
        assertThat(runToEnd()).isEqualTo("hello, world; voters: 1");
    }

    @Test
    void theServiceRunsTwiceOnThreeMembers() throws Exception {
        int first = Scene.freePort();
        int second = Scene.freePort(first);
        int third = Scene.freePort(first, second);
        List<String> peers = List.of("localhost:" + first, "localhost:" + second, "localhost:" + third);
        String example = example("Service.named(")
                .replaceAll("import .*;", "")
                .replace("\"host1,host2,host3\")", "args[0]).advertise(args[1])");
        compile(example + """

            System.out.println(votes);
            member.closed().join();
            """);

        assertThat(firstLines(peers)).containsExactlyInAnyOrder("1", "2", "3");
        assertThat(firstLines(peers)).containsExactlyInAnyOrder("4", "5", "6");
    }

    private static String example(String containing) {
        return Documentation.PAGES.stream()
                .filter(page -> page.name().equals("README.md"))
                .flatMap(page -> page.snippets().stream())
                .map(Snippet::text)
                .filter(text -> text.contains(containing))
                .findFirst()
                .orElseThrow();
    }

    /** Compiles a program that runs the statements. */
    private void compile(String statements) throws IOException {
        Path source = Files.writeString(folder.resolve("Readme.java"), PROGRAM.formatted(statements));
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString());
        assertThat(exitCode).isZero();
    }

    private String runToEnd() throws Exception {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        Process process = Programs.builder(folder, "Readme")
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as("%s", Files.readString(err)).isZero();
            return Files.readString(out).strip();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs the program for each peer, and kills them all once each has printed a line. */
    private List<String> firstLines(List<String> peers) throws Exception {
        List<Process> members = new ArrayList<>();
        try {
            for (String peer : peers) {
                ProcessBuilder builder = Programs.builder(folder, "Readme", String.join(",", peers), peer);
                members.add(
                        builder.redirectError(ProcessBuilder.Redirect.INHERIT).start());
            }
            List<String> lines = new ArrayList<>();
            for (Process member : members) {
                lines.add(Programs.nextLine(member));
            }
            return lines;
        } finally {
            members.forEach(Process::destroyForcibly);
            for (Process member : members) {
                member.waitFor();
            }
        }
    }
}
