package dev.pando.cli.support;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The process context that a command runs in. Tests substitute their own.
 *
 * @param library the Pando API
 * @param in standard input
 * @param out standard output, for results; buffered, so flush any line that a script may be waiting for
 * @param err standard error, for progress, status messages and errors
 * @param terminal whether {@code err} is a terminal that may show progress bars
 * @param variables the environment variables
 */
public record CliContext(
        PandoFacade library,
        InputStream in,
        PrintStream out,
        PrintStream err,
        boolean terminal,
        Map<String, String> variables) {

    /** Set by the {@code pando} script, which can detect a terminal. */
    private static final String TERMINAL_PROPERTY = "pando.terminal";

    /** Set by the {@code pando} script when standard input and output are a terminal. */
    private static final String INTERACTIVE_PROPERTY = "pando.interactive";

    public CliContext {
        err = err instanceof ErrorStream ? err : new ErrorStream(err);
    }

    /** Creates a context without environment variables. */
    public CliContext(PandoFacade library, InputStream in, PrintStream out, PrintStream err, boolean terminal) {
        this(library, in, out, err, terminal, Map.of());
    }

    /**
     * Returns this process's context. Output is UTF-8 in every locale, because payloads are printed unchanged. Each
     * output stream that is a terminal escapes control characters.
     */
    public static CliContext ofThisProcess() {
        PrintStream out =
                new StandardOutput(new FileOutputStream(FileDescriptor.out), StandardStream.OUT::isBlockingPipe);
        PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        boolean terminal = Boolean.getBoolean(TERMINAL_PROPERTY);
        return new CliContext(
                PandoFacade.PANDO,
                System.in,
                StandardStream.OUT.isTerminal() ? new TerminalStream(out) : out,
                StandardStream.ERR.isTerminal() ? new TerminalStream(err) : err,
                terminal,
                System.getenv());
    }

    /** Returns this context with other environment variables. */
    public CliContext withVariables(Map<String, String> replacement) {
        return new CliContext(library, in, out, err, terminal, replacement);
    }

    @Override
    public boolean terminal() {
        return terminal && !errorStream().isFormatted();
    }

    /** Returns whether standard input and standard output are both a terminal. */
    public boolean isInteractive() {
        return Boolean.getBoolean(INTERACTIVE_PROPERTY);
    }

    /** Returns standard error, to set its format. */
    public ErrorStream errorStream() {
        return (ErrorStream) err;
    }

    /** Prints an error to standard error, with the stack trace of its cause unless that is null. */
    public void error(String message, @Nullable Throwable cause) {
        errorStream().error(message, cause);
    }

    /** Prints a line to standard output and flushes it, because a script may be waiting for it. */
    public void println(String line) {
        out.println(line);
        out.flush();
    }

    /** Prints an event of a member or host. If that fails, logs the event as an error, and the server keeps running. */
    public void printEvent(String line) {
        out.println(line);
        flushOutput().ifPresent(failure -> error("pando: " + failure.message() + "; the line was: " + line, null));
    }

    /** Flushes standard output, and returns the failure if any write to it has failed. */
    public Optional<ErrorReport> flushOutput() {
        boolean hasFailed = out.checkError();
        return hasFailed ? Optional.of(StandardOutput.failureOf(unescapedOut())) : Optional.empty();
    }

    /**
     * Flushes standard output, and fails the command if any write to it has failed.
     *
     * @param consequence the end of the error message
     */
    public void requireOutput(String consequence) {
        Optional<ErrorReport> failure = flushOutput();
        if (failure.isPresent()) {
            throw failure.get().toException(consequence);
        }
    }

    /** Returns whether standard output itself is a terminal, whatever the other streams are. */
    public boolean outIsTerminal() {
        return out instanceof TerminalStream;
    }

    /** Returns standard output without escaping, for the CLI's own colours and cursor movements only. */
    public PrintStream unescapedOut() {
        return TerminalStream.unescaped(out);
    }

    /** Returns standard error without escaping, for the CLI's own cursor movements only. */
    public PrintStream unescapedErr() {
        return TerminalStream.unescaped(ErrorStream.unformatted(err));
    }
}
