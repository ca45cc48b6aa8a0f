package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's example of the log as a program, changing only its ports. */
@Tag("slow")
@Tag("real-clock")
final class ReadmeTest {
    private static final String PROGRAM = """
        import static java.nio.charset.StandardCharsets.UTF_8;
        import dev.pando.*;
        import java.util.*;

        public class Readme {
            public static void main(String[] args) {
                %s
                System.out.print(new String(entry.payload(), UTF_8) + "; voters: " + seed.roster().voters().size());
            }
        }
        """;

    @Test
    void theExampleRunsTwiceInOneDirectory(@TempDir Path folder) throws Exception {
        int port = Scene.freePort();
        int other = Scene.freePort(port);
        String example = Documentation.PAGES.stream()
                .filter(page -> page.name().equals("README.md"))
                .flatMap(page -> page.snippets().stream())
                .filter(snippet -> snippet.text().contains("Raft.start("))
                .findFirst()
                .orElseThrow()
                .text()
                .replace(":10240", ":" + port)
                .replace(":10241", ":" + other);
        Path source = Files.writeString(folder.resolve("Readme.java"), PROGRAM.formatted(example));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString()))
                .isZero();

        assertThat(run(folder)).isEqualTo("hello, world; voters: 1");
        assertThat(run(folder)).isEqualTo("hello, world; voters: 1");
    }

    private static String run(Path folder) throws Exception {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        Process process = new ProcessBuilder(
                        ChildJvm.JAVA, "-Xmx256m", "-cp", folder + File.pathSeparator + ChildJvm.CLASS_PATH, "Readme")
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as("%s", Files.readString(err)).isZero();
            return Files.readString(out);
        } finally {
            process.destroyForcibly();
        }
    }
}
