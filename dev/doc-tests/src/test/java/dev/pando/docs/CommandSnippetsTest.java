package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.Main;
import dev.pando.cli.support.CliContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Checks that the CLI parses every {@code pando} command line in the documentation. */
@Tag("extended")
final class CommandSnippetsTest {
    private static final Pattern CALL = Pattern.compile("(?:^|[\\s|;&(])(?:\\./|bin/)?pando ([a-z][^\\n|;&#>)]*)");

    private static final Pattern WORD = Pattern.compile("'[^']*'(?!\\S)|\\S+");

    /** The pods of the hosts and of the Spring example have their settings from the manifest. */
    private static final Pattern SETTINGS =
            Pattern.compile("--config|PANDO_(CONFIG|VIA|PEERS)=|exec (pando-host|notes)-");

    private static final CommandLine CLI = cli(Map.of());

    /** Stands in for the file or variables of a snippet that uses settings. */
    private static final CommandLine CONFIGURED =
            cli(Map.of("PANDO_PEERS", "host1", "PANDO_LISTEN", ":10240", "PANDO_DATA", "data"));

    @Test
    void everyDocumentedCommandLineParses() {
        List<String> rejected = new ArrayList<>();
        int calls = 0;
        for (Page page : Documentation.PAGES) {
            boolean hasExportedSettings = false;
            for (Snippet snippet : page.snippets()) {
                if (!snippet.language().matches("|sh|bash|console")) {
                    continue;
                }
                boolean hasSettings = SETTINGS.matcher(snippet.text()).find();
                hasExportedSettings |= hasSettings && snippet.text().contains("export PANDO_");
                CommandLine cli = hasSettings || hasExportedSettings ? CONFIGURED : CLI;
                Matcher call = CALL.matcher(snippet.text().replace("\\\n", " ").replaceAll("(?m)\\s#.*$", ""));
                while (call.find()) {
                    calls++;
                    String error = parseError(cli, call.group(1).strip());
                    if (!error.isEmpty()) {
                        rejected.add(snippet.place() + " pando " + call.group(1).strip() + ": " + error);
                    }
                }
            }
        }
        assertThat(rejected).isEmpty();
        assertThat(calls).as("calls that were found").isGreaterThan(30);
    }

    private static CommandLine cli(Map<String, String> variables) {
        return Main.commandLine(CliContext.ofThisProcess().withVariables(variables));
    }

    /** Returns the parse error, or an empty string. The command is not run. */
    private static String parseError(CommandLine cli, String arguments) {
        String withoutFile = arguments.replaceFirst("--config[ =]\\S+", "--config /dev/null");
        String expanded = withoutFile.replace("$token", "1");
        try {
            cli.parseArgs(WORD.matcher(expanded)
                    .results()
                    .map(MatchResult::group)
                    .map(CommandSnippetsTest::unquoted)
                    .toArray(String[]::new));
            return "";
        } catch (ParameterException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static String unquoted(String word) {
        return word.replaceAll("^['\"]|['\"]$", "");
    }
}
