package dev.pando.lab;

import static dev.pando.cli.ExpectedExitCodes.USAGE;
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
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/**
 * Users expect {@code -} to mean standard input or output, so no command may treat it as a file's name. These tests
 * find every path argument of every command in picocli's model. A setting is an option that can also come from a
 * variable or from a key of the configuration file.
 */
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
                lines.add(name(command) + wordsBefore(argument) + " -");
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
        for (CommandSpec command : commands(root).toList()) {
            for (ArgSpec argument : paths(command)) {
                String key = keys.keyOf(command, argument);
                if (key != null) {
                    commandsByKey.putIfAbsent(key, name(command));
                }
            }
        }
        assertThat(commandsByKey).containsKeys("data", "tls-dir", "http-token-file");

        for (Map.Entry<String, String> setting : commandsByKey.entrySet()) {
            String key = setting.getKey();
            String command = setting.getValue();
            Path file = Files.writeString(folder.resolve(key), key + " = '-'");
            assertRejected(root, command + " --config " + file);
            Map<String, String> variables = Map.of(SettingKeys.variableOf(key), "-");
            if (!SettingKeys.ACCESS_FILE.equals(key)) { // it has no variable
                assertRejected(Main.commandLine(cli.environment().withVariables(variables)), command);
            }
        }
    }

    @Test
    void aRejectedSettingIsAUsageErrorThatNamesItsOrigin() {
        for (String variable : List.of("PANDO_DATA", "PANDO_CONFIG")) {
            assertThat(cli.variable(variable, "-").run("verify")).isEqualTo(USAGE);
            assertThat(cli.err()).hasLineCount(1).contains(REJECTION, variable);
        }
    }

    @Test
    void aDashIsNoArgumentFile() {
        assertThat(cli.run("version", "@-")).isEqualTo(USAGE);
        assertThat(cli.err()).contains("cannot be read from standard input");
    }

    @Test
    void theShellRejectsADashAsTheBackupFile() {
        assertThat(cli.in("backup -\n".getBytes(UTF_8)).run("shell", "--via", "a:1"))
                .isEqualTo(USAGE);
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

    private static List<ArgSpec> paths(CommandSpec command) {
        return command.args().stream()
                .filter(StandardStreamArgumentsTest::isPath)
                .toList();
    }

    private static boolean isPath(ArgSpec argument) {
        boolean hasPathLabel = argument.paramLabel().matches(".*(FILE|DIR|PATH).*");
        boolean hasPathType =
                Stream.of(argument.auxiliaryTypes()).anyMatch(type -> type == Path.class || type == File.class);
        return hasPathLabel || hasPathType;
    }

    /** Returns an option's name, or a value for each earlier positional parameter. */
    private static String wordsBefore(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return " " + option.longestName();
        }
        return " other".repeat(((PositionalParamSpec) argument).index().min());
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("pando ".length());
    }
}
