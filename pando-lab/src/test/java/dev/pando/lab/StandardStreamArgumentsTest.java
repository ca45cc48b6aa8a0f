package dev.pando.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.cli.Cli;
import dev.pando.cli.FakeCluster;
import dev.pando.cli.Main;
import dev.pando.cli.options.PathConverter;
import dev.pando.cli.settings.SettingKeys;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Checks that {@code -} never names a file or directory. */
@Tag("slow")
final class StandardStreamArgumentsTest {
    private static final String REJECTION = "'-' means standard input or output, which cannot be used here";

    /** The tests of these commands cover the reading. */
    private static final Set<String> READ_STANDARD_INPUT = Set.of("append -", "demo --input -");

    private final Cli cli = new Cli(new FakeCluster());

    @TempDir
    Path folder;

    @Test
    void everyPathArgumentRejectsADashOrReadsStandardInput() {
        CommandLine root = Main.commandLine(cli.environment());
        List<String> lines = new ArrayList<>();
        for (CommandSpec command : commands(root).toList()) {
            for (ArgSpec argument : paths(command)) {
                lines.add(name(command) + (argument instanceof OptionSpec option ? " " + option.longestName() : "")
                        + " -");
            }
        }

        assertThat(lines)
                .contains("backup -", "run --config -", "groups restore --from -")
                .containsAll(READ_STANDARD_INPUT);
        lines.removeAll(READ_STANDARD_INPUT);
        lines.forEach(line -> assertRejected(root, line));
    }

    @Test
    void everyPathSettingRejectsADashFromAVariableOrAFile() throws IOException {
        CommandLine root = Main.commandLine(cli.environment());
        SettingKeys keys = new SettingKeys(root.getCommandSpec());
        Map<String, String> commandsByKey = new TreeMap<>();
        commands(root).forEach(command -> paths(command).stream()
                .flatMap(argument -> Stream.ofNullable(keys.keyOf(command, argument)))
                .forEach(key -> commandsByKey.putIfAbsent(key, name(command))));
        assertThat(commandsByKey).containsKeys("data", "tls-dir", "http-token-file");

        for (Map.Entry<String, String> each : commandsByKey.entrySet()) {
            Path file = Files.writeString(folder.resolve(each.getKey()), each.getKey() + " = '-'");
            assertRejected(root, each.getValue() + " --config " + file);
            Map<String, String> variables = Map.of(SettingKeys.variableOf(each.getKey()), "-");
            if (!SettingKeys.ACCESS_FILE.equals(each.getKey())) { // it has no variable
                assertRejected(Main.commandLine(cli.environment().withVariables(variables)), each.getValue());
            }
        }
    }

    @Test
    void aRejectedSettingIsAUsageErrorThatNamesItsOrigin() {
        for (String variable : List.of("PANDO_DATA", "PANDO_CONFIG")) {
            assertThat(cli.variable(variable, "-").run("verify")).isEqualTo(2);
            assertThat(cli.err()).hasLineCount(1).contains(REJECTION, variable);
        }
    }

    @Test
    void aDashIsNoArgumentFile() {
        assertThat(cli.run("version", "@-")).isEqualTo(2);
        assertThat(cli.err()).contains("cannot be read from standard input");
    }

    @Test
    void theShellRejectsADashAsTheBackupFile() {
        assertThat(cli.in("backup -\n".getBytes(UTF_8)).run("shell", "--via", "a:1"))
                .isEqualTo(2);
        assertThat(cli.err()).contains(REJECTION);
    }

    @Test
    void aPathMayEndWithADash() {
        assertThat(PathConverter.parse("./-")).isEqualTo(Path.of(".", "-"));
    }

    /** Only parses, so that no command runs if the check fails. */
    private static void assertRejected(CommandLine root, String line) {
        assertThatThrownBy(() -> root.parseArgs(line.split(" ")), "%s", line)
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining(REJECTION);
    }

    private static Stream<CommandSpec> commands(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .flatMap(command -> Stream.concat(Stream.of(command.getCommandSpec()), commands(command)));
    }

    /** Includes string arguments whose label shows that they are paths. */
    private static List<ArgSpec> paths(CommandSpec command) {
        return command.args().stream()
                .filter(argument -> argument.paramLabel().matches(".*(FILE|DIR|PATH).*")
                        || Stream.of(argument.auxiliaryTypes())
                                .anyMatch(type -> type == Path.class || type == File.class))
                .toList();
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("pando ".length());
    }
}
