package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostOptions;
import dev.pando.RaftOptions;
import dev.pando.cli.Main;
import dev.pando.cli.support.CliContext;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The manual tells an operator how to change each option of a member or host. */
final class OptionsPageTest {
    private static final String PAGE = "docs/operations/options.md";
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final int JAVA_COLUMN = 1;
    private static final int FLAGS_COLUMN = 2;
    private static final int PROCEDURE_COLUMN = 3;

    /** Returns the cells of each row in the table of options. The first cell is empty. */
    private static List<String[]> rows() throws IOException {
        return Files.readAllLines(Documentation.ROOT.resolve(PAGE)).stream()
                .dropWhile(line -> !line.startsWith("| Java |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split("\\|", -1))
                .toList();
    }

    private static List<String> namesIn(int column) throws IOException {
        return rows().stream()
                .flatMap(row -> CODE.matcher(row[column]).results())
                .map(name -> name.group(1))
                .toList();
    }

    @Test
    void everyJavaOptionHasOneRow() throws IOException {
        Set<String> options = new TreeSet<>(Set.of("register", "HttpOptions")); // each stands for several
        Stream.of(RaftOptions.class, HostOptions.class)
                .flatMap(type -> Stream.of(type.getMethods()).filter(method -> method.getReturnType() == type))
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .map(Method::getName)
                .forEach(options::add);

        assertThat(namesIn(JAVA_COLUMN))
                .as("Decide whether each new option can change in a rolling restart, and add it to " + PAGE)
                .containsExactlyInAnyOrderElementsOf(options);
    }

    @Test
    void everyFlagOfAMemberOrHostHasOneRow() throws IOException {
        CommandLine root = Main.commandLine(CliContext.ofThisProcess().withVariables(Map.of()));
        Set<String> flags = new TreeSet<>();
        Stream.of("run", "start", "resume", "join", "host")
                .flatMap(command -> root.getSubcommands().get(command).getCommandSpec().options().stream())
                .filter(option -> !option.hidden() && !option.usageHelp())
                .map(OptionSpec::longestName)
                .forEach(flags::add);

        assertThat(namesIn(FLAGS_COLUMN))
                .as("Decide whether each new flag can change in a rolling restart, and add it to " + PAGE)
                .containsExactlyInAnyOrderElementsOf(flags);
    }

    @Test
    void everyRowNamesAProcedure() throws IOException {
        assertThat(rows())
                .extracting(row -> row[PROCEDURE_COLUMN].strip())
                .containsOnly("Roll", "Full stop", "Replace", "Once");
    }
}
