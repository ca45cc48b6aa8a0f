package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.cli.support.TerminalStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;

/** Runs commands in this process and captures what they print. */
public final class Cli {
    /**
     * The {@code --timeout} of a command that must complete some steps, even after a stall, before it times out. A test
     * waits for this long.
     */
    static final String EXPIRING_TIMEOUT = "5s";

    private final PandoFacade library;
    private InputStream in = new ByteArrayInputStream(new byte[0]);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> variables = new HashMap<>();
    private boolean outIsTerminal;

    public Cli(PandoFacade library) {
        this.library = library;
    }

    public Cli in(byte[] bytes) {
        return in(new ByteArrayInputStream(bytes));
    }

    public Cli in(InputStream stream) {
        in = stream;
        return this;
    }

    /** Sets an environment variable for the following commands. */
    public Cli variable(String name, String value) {
        variables.put(name, value);
        return this;
    }

    /** Treats standard output as a terminal. */
    Cli onTerminal() {
        outIsTerminal = true;
        return this;
    }

    /** Runs a command and returns its exit code. */
    public int run(String... args) {
        out.reset();
        err.reset();
        return Main.execute(environment(), args);
    }

    /** Like {@link #run}, with a command that the test creates. */
    public int runWith(Function<CliContext, Object> command, String... args) {
        out.reset();
        err.reset();
        CliContext environment = environment();
        return Main.executeWith(() -> List.of(new CommandLine(command.apply(environment))), environment, args);
    }

    /** Returns the context in which commands run. */
    public CliContext environment() {
        PrintStream plain = new PrintStream(out, false, UTF_8);
        return new CliContext(
                library,
                in,
                outIsTerminal ? new TerminalStream(plain) : plain,
                new PrintStream(err, true, UTF_8),
                false,
                variables);
    }

    byte[] outBytes() {
        return out.toByteArray();
    }

    /** Returns standard output, with a newline in place of the platform's line separator. */
    public String out() {
        return out.toString(UTF_8).replace(System.lineSeparator(), "\n");
    }

    public String err() {
        return err.toString(UTF_8).replace(System.lineSeparator(), "\n");
    }
}
