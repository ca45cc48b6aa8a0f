package dev.pando.cli.options;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.MachineHaltedException;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ProcessArguments;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The base of the commands that read or write a state machine's data, such as {@code pando put} and {@code pando lock}.
 * Their parameters are names and values that users choose, so they may look like options, or contain any character.
 * {@link #call} checks the parameters, calls {@link #run}, and then {@link #release}, even after a failure.
 */
public abstract class DataCommand extends CheckedOptions implements Callable<Integer> {
    protected final CliContext environment;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    protected boolean json;

    protected DataCommand(CliContext environment) {
        this.environment = environment;
    }

    @Spec
    final void configureParser(CommandSpec command) {
        // Otherwise the value -hello would count as -h, and the command would succeed without doing anything.
        command.parser().posixClusteredShortOptionsAllowed(false);
    }

    /** Runs the command. Returning means success. */
    protected abstract void run() throws IOException;

    /** Closes what the command has opened. */
    protected abstract void release();

    /** Rejects parameters that the JVM could not decode, such as non-ASCII text under the C locale. */
    protected void checkParameters() {
        spec.positionalParameters().forEach(parameter -> ProcessArguments.checkDecoded(parameter.stringValues()));
    }

    /** Returns whether the command may change the state machine. */
    protected boolean isWrite() {
        return false;
    }

    @Override
    public Integer call() throws IOException {
        checkParameters();
        try {
            run();
            return ExitCode.OK.code();
        } catch (MachineHaltedException e) {
            if (isWrite()) {
                throw e;
            }
            // Unlike a write, a read has no outcome that could be unknown, so it is a plain failure.
            throw new CommandException(ExitCode.FAILED, Failures.messageOf(e), e);
        } finally {
            environment.out().flush();
            release();
        }
    }

    protected final void print(JsonNode line) {
        environment.out().println(Json.line(line));
    }

    /** Points out a likely mistake on standard error. The command continues. */
    protected final void hint(String text) {
        environment.err().println(spec.qualifiedName().strip() + ": " + text);
    }

    protected final void requireAtLeast(long min, String option, @Nullable Long value) {
        if (value != null && value < min) {
            throw usageError(option + " must be at least " + min + ", not " + value);
        }
    }

    /** Reads a value from standard input, up to the cluster's maximum entry size. */
    protected final byte[] readValue(int maxBytes) throws IOException {
        if (environment.isInteractive()) {
            hint("reading the value from standard input; end it with Ctrl+D");
        }
        byte[] bytes = environment.in().readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new CommandException(String.format(
                    Locale.ROOT,
                    "the value exceeds the member's maximum entry size of %,d bytes; nothing was changed. Split the"
                            + " value, or raise --max-entry on all members.",
                    maxBytes));
        }
        return bytes;
    }
}
