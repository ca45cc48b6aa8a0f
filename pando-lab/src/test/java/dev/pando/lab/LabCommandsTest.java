package dev.pando.lab;

import static dev.pando.cli.ExpectedExitCodes.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.Cli;
import dev.pando.cli.FakeCluster;
import dev.pando.cli.Main;
import dev.pando.lab.process.ProgramCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** How the lab's commands read their options and input. */
@Tag("real-clock")
final class LabCommandsTest {
    private static final int DEFAULT_MAX_ENTRY_BYTES = 1 << 20;

    private final Cli cli = new Cli(new FakeCluster());

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        demo            | --lines            | 10k       | 10000
        bench           | --payload          | 4KiB      | 4096
        bench           | --seconds          | 2m        | 120
        bench           | --warm-up          | 3s        | 3
        bench snapshots | --entries          | 1_000_000 | 1000000
        bench snapshots | --payload          | 1k        | 1024
        bench join      | --snapshot         | 2GiB      | 2048
        bench join      | --snapshot         | 64        | 64
        bench join      | --heap             | 4g        | 4294967296
        bench join      | --seconds          | 10s       | 10
        chaos           | --minutes          | 90s       | 1.5
        sim             | --minutes          | 1h        | 60
        sim             | --seconds          | 2500ms    | 2.5
        sim             | --seed             | -7        | -7
        sim             | --members          | 3 - 5     | MemberRange[min=3, max=5]
        """)
    void optionsTakeUnitsAndSeparators(String command, String option, String typed, String value) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.add(option + "=" + typed);

        assertThat(parsedValue(words, option)).hasToString(value);
    }

    @Test
    void labCommandsIgnoreVariables() {
        cli.variable("PANDO_MAX_ENTRY", "1");

        for (String command : List.of("demo", "chaos", "bench")) {
            assertThat(parsedValue(List.of(command), "--max-entry")).as(command).isEqualTo(DEFAULT_MAX_ENTRY_BYTES);
        }
    }

    @Test
    @Tag("slow")
    @EnabledOnOs(OS.LINUX)
    void demoWithASmallHeapRejectsAnEndlessLine(@TempDir Path folder) throws Exception {
        // The file size limit stops a command that copies the input from filling the disk.
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -f 65536; exec \"$@\"", "sh"));
        command.addAll(
                ProgramCommand.withFlags("-Xmx32m", "-XX:+NeverActAsServerClassMachine", "-XX:TieredStopAtLevel=1")
                        .with(List.of("demo", "--input", "/dev/zero")));
        Path output = folder.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().remove("JAVA_TOOL_OPTIONS"); // the JVM announces it on standard error
        Process demo = builder.start();
        try {
            assertThat(demo.waitFor(120, TimeUnit.SECONDS)).isTrue();
        } finally {
            demo.destroyForcibly();
        }

        assertThat(demo.exitValue()).isEqualTo(FAILED);
        assertThat(Files.readString(output))
                .hasLineCount(1)
                .contains("line 1 exceeds the maximum entry size of 1,048,576 bytes");
    }

    private Object parsedValue(List<String> words, String option) {
        List<CommandLine> parsed = Main.commandLine(cli.environment())
                .parseArgs(words.toArray(String[]::new))
                .asCommandLineList();
        return parsed.get(parsed.size() - 1).getCommandSpec().findOption(option).getValue();
    }
}
