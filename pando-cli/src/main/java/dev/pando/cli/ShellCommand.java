package dev.pando.cli;

import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.settings.Settings;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.HistoryFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "shell",
        description = {
            "Opens an interactive shell for one cluster. `help` lists the commands, Tab completes, the"
                    + " arrow keys browse the history, and Ctrl+D exits.",
            "If standard input is not a terminal, runs one command per line and exits with the code of"
                    + " the first that fails. A `get` of a key that has no value counts as a failure, with code 1."
        })
final class ShellCommand implements Callable<Integer> {
    private static final String PROMPT = "pando> ";

    private final CliContext environment;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(
            names = "--map",
            paramLabel = "NAME",
            description =
                    "The map that `get`, `put`, `delete`, `list` and `watch` use. Default: the cluster's only map, or"
                            + " else the one named map.")
    private @Nullable String map;

    ShellCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        try (Shell shell = new Shell(environment, client, map, sharedOptions())) {
            return environment.isInteractive() ? runInteractive(shell) : runScript(shell);
        }
    }

    /** Returns the connection options from flags, variables and the configuration file, by option name. */
    private Map<String, String> sharedOptions() {
        Map<String, String> sharedOptions = new HashMap<>();
        for (OptionSpec option : spec.options()) {
            String value = Settings.asDefault(spec, option);
            if (value != null && !option.longestName().equals("--map")) {
                sharedOptions.put(option.longestName(), value);
            }
        }
        return sharedOptions;
    }

    private int runScript(Shell shell) throws IOException {
        ScriptReader lines = new ScriptReader(environment.in(), shell::maxEntryBytes);
        for (String line = lines.next(); line != null; line = lines.next()) {
            int code = shell.runLine(line);
            if (code != ExitCode.OK.code() || !shell.isOpen()) {
                return code == ExitCode.NOT_FOUND.code() ? ExitCode.FAILED.code() : code;
            }
        }
        return ExitCode.OK.code();
    }

    private static int runInteractive(Shell shell) throws IOException {
        try (Terminal terminal = TerminalBuilder.builder().build()) {
            Thread self = Thread.currentThread();
            terminal.handle(Terminal.Signal.INT, signal -> self.interrupt());
            LineReader reader = LineReaderBuilder.builder()
                    .terminal(terminal)
                    .parser(new DefaultParser())
                    .completer(shell.completer())
                    .variable(LineReader.HISTORY_FILE, HistoryFile.inHome(".pando_history"))
                    .build();
            while (shell.isOpen()) {
                try {
                    shell.runLine(reader.readLine(PROMPT));
                } catch (UserInterruptException e) {
                    // Ctrl+C discards the line. A running command is interrupted instead, and reports that itself.
                } catch (EndOfFileException e) {
                    break;
                }
                Thread.interrupted(); // clears an interrupt meant for the finished command
            }
        }
        return ExitCode.OK.code();
    }
}
