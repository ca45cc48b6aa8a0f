package dev.pando.cli;

import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "shell",
        description = {
            "Commands for one cluster, one after the other: `help` lists them, Tab completes them, the arrow keys"
                    + " bring back earlier ones, and Ctrl+D ends it.",
            "Where standard input is no terminal its lines are carried out, until one fails: that one's exit code is"
                    + " the shell's."
        })
final class ShellCommand implements Callable<Integer> {
    /** Set by the {@code pando} script: standard input and output are a terminal. */
    private static final String INTERACTIVE_PROPERTY = "pando.interactive";

    private static final String PROMPT = "pando> ";
    private static final Path HISTORY = Path.of(System.getProperty("user.home"), ".pando_history");

    private final CliContext environment;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(
            names = "--map",
            paramLabel = "NAME",
            defaultValue = "map",
            description = "The ready map that `get`, `put` and `delete` use: as the members have it. Default: map.")
    private String map = "map";

    ShellCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        try (Shell shell = new Shell(environment, client, map, said())) {
            return Boolean.getBoolean(INTERACTIVE_PROPERTY) ? talk(shell) : carryOut(shell);
        }
    }

    /** What says which cluster it is, as it was written. */
    private Map<String, String> said() {
        Map<String, String> said = new HashMap<>();
        for (OptionSpec option : spec.options()) {
            if (!option.originalStringValues().isEmpty()
                    && !option.longestName().equals("--map")) {
                said.put(option.longestName(), String.join(",", option.originalStringValues()));
            }
        }
        return said;
    }

    private int carryOut(Shell shell) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(environment.in(), StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null && shell.isOpen(); line = lines.readLine()) {
            int code = shell.carryOut(line);
            if (code != ExitCode.OK.code()) {
                return code;
            }
        }
        return ExitCode.OK.code();
    }

    private static int talk(Shell shell) throws IOException {
        try (Terminal terminal = TerminalBuilder.builder().build()) {
            Thread self = Thread.currentThread();
            terminal.handle(Terminal.Signal.INT, signal -> self.interrupt());
            LineReader reader = LineReaderBuilder.builder()
                    .terminal(terminal)
                    .parser(new DefaultParser())
                    .completer(shell.completer())
                    .variable(LineReader.HISTORY_FILE, HISTORY)
                    .build();
            while (shell.isOpen()) {
                try {
                    shell.carryOut(reader.readLine(PROMPT));
                } catch (UserInterruptException e) {
                    // Ctrl+C drops the line; a command that runs is interrupted by it, and says so.
                } catch (EndOfFileException e) {
                    break;
                }
                Thread.interrupted(); // that of a command that has ended
            }
        }
        return ExitCode.OK.code();
    }
}
