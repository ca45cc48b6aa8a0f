package dev.pando.cli.recipes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.options.DataCommand;
import dev.pando.cli.options.RecipeCatalog;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Recipe;
import dev.pando.cli.support.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * The base of the commands for locks, queues and counters, which are built-in state machines (see {@link Recipe}). It
 * connects to the cluster on first use, chooses the state machine, and prints results as text or JSON.
 */
abstract class RecipeCommand extends DataCommand {
    static final int PAGE_SIZE = 1_000;

    @Mixin
    private ClientOptions options = new ClientOptions();

    private @Nullable PandoClient client;

    RecipeCommand(CliContext environment) {
        super(environment);
    }

    /** Rejects a name in place of a number, and suggests the flag that selects a queue or counter. */
    static final class RejectName implements IParameterPreprocessor {
        @Override
        public boolean preprocess(Stack<String> words, CommandSpec command, ArgSpec number, Map<String, Object> info) {
            boolean startsWithLetter = words.peek().matches("\\p{L}.*");
            if (startsWithLetter) {
                throw new ParameterException(
                        command.commandLine(),
                        number.paramLabel() + " must be a number, not '" + words.peek() + "'. Did you mean `--"
                                + command.parent().name() + " NAME`?");
            }
            return false; // picocli goes on to parse the word
        }
    }

    /** Returns the client, connecting if necessary. */
    final PandoClient client() {
        if (client == null) {
            client = options.connect(environment.library());
        }
        return client;
    }

    /**
     * Returns the name of the state machine to use.
     *
     * @param given the values of the recipe's flag. A configuration file that members share may list several
     */
    final String choose(Recipe recipe, List<String> given) {
        if (given.size() > 1) {
            throw usageError(
                    "give " + recipe.flag + " with only one of " + TerminalText.escape(String.join(", ", given)));
        }
        return new RecipeCatalog(recipe, client()).choose(given.isEmpty() ? null : given.get(0));
    }

    /** Prints a result as JSON, or as columns that tabs separate. Without columns, only JSON is printed. */
    final void report(Supplier<ObjectNode> asJson, Object... columns) {
        if (json) {
            print(asJson.get());
        } else if (columns.length > 0) {
            String line = Stream.of(columns)
                    .map(column -> TerminalText.escapeControls(column.toString()))
                    .collect(Collectors.joining("\t"));
            environment.out().println(line);
        }
    }

    /** Reports the result of a conditional change, and fails the command if the change was not made. */
    final void reportDone(boolean done, ExitCode otherwise, String reason) {
        report(() -> Json.object().put("done", done));
        if (!done) {
            throw new CommandException(otherwise, reason + "; nothing was changed");
        }
    }

    @Override
    protected boolean isWrite() {
        return true;
    }

    @Override
    protected final void release() {
        if (client != null) {
            client.close();
        }
    }
}
