package dev.pando.cli.map;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.MachineHaltedException;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Failures;
import dev.pando.cli.support.ProcessArguments;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command whose parameters are keys and values of the map, and thus arbitrary text. */
public abstract class MapCommand implements Callable<Integer> {
    static final String VERBATIM_HELP = "Write -- before a key or value that starts with - or @.";

    final CliContext environment;

    @Mixin
    MapAccess access;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    boolean json;

    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    MapCommand(CliContext environment, MapAccess access) {
        this.environment = environment;
        this.access = access;
    }

    @Spec
    final void setSpec(CommandSpec command) {
        spec = command;
        // Otherwise the value -hello would count as -h, and the command would succeed without doing anything.
        command.parser().posixClusteredShortOptionsAllowed(false);
    }

    /** Runs the command. Returning means success. */
    abstract void run() throws IOException;

    /** Returns whether the command may change the map. */
    boolean isWrite() {
        return false;
    }

    @Override
    public final Integer call() throws IOException {
        if (!access.isInShell()) {
            spec.positionalParameters().forEach(parameter -> ProcessArguments.checkDecoded(parameter.stringValues()));
        }
        try {
            run();
            return ExitCode.OK.code();
        } catch (MachineHaltedException e) { // unlike a write, a read has no outcome that could be unknown
            throw isWrite() ? e : new CommandException(ExitCode.FAILED, Failures.messageOf(e), e);
        } finally {
            environment.out().flush();
            access.release();
        }
    }

    final void print(JsonNode line) {
        environment.out().println(Json.line(line));
    }

    final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    final void requireAtLeast(long min, String option, @Nullable Long value) {
        if (value != null && value < min) {
            throw usageError(option + " must be at least " + min + ", not " + value);
        }
    }

    /** Returns the error for an {@code --if-version} that does not match. Version 0 means that the key is absent. */
    static CommandException conflict(String key, long expected, long actual) {
        return new CommandException(
                ExitCode.CONFLICT,
                "'" + key + "' has " + (actual == 0 ? "no value" : "version " + actual) + ", but --if-version is "
                        + expected + "; nothing was changed. `get --json` shows the current value and version.");
    }
}
