package dev.pando.cli.recipes;

import dev.pando.Consistency;
import dev.pando.cli.options.ConsistencyConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ParentCommand;
import dev.pando.cli.support.Recipe;
import dev.pando.recipes.ReplicatedCounter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code pando counter}, each of which makes one call to a {@link ReplicatedCounter}. They are
 * nested in this base class, which selects the counter. {@link Parent} is {@code pando counter} itself.
 */
public abstract class CounterCommand extends RecipeCommand {
    @Option(
            names = "--counter",
            paramLabel = "NAME",
            split = ",",
            hideParamSyntax = true,
            description = "The counter's name. Default: the cluster's only counter.")
    private List<String> names = List.of();

    private CounterCommand(CliContext environment) {
        super(environment);
    }

    final ReplicatedCounter open() {
        return ReplicatedCounter.of(client(), choose(Recipe.COUNTER, names));
    }

    final void reportValue(long value) {
        report(() -> Json.object().put("value", value), value);
    }

    @Command(name = "counter", synopsisSubcommandLabel = "COMMAND", description = "Reads or changes a counter.")
    public static final class Parent extends ParentCommand {
        @Override
        public List<Object> subcommands(CliContext environment) {
            return List.of(new Get(environment), new Add(environment), new CompareAndSet(environment));
        }
    }

    @Command(
            name = "get",
            description = {"Prints the value.", "With --json: value."})
    private static final class Get extends CounterCommand {
        @Option(
                names = "--consistency",
                paramLabel = "HOW",
                converter = ConsistencyConverter.class,
                description = "linearizable, lease or local. Default: linearizable.")
        private Consistency consistency = Consistency.LINEARIZABLE;

        Get(CliContext environment) {
            super(environment);
        }

        @Override
        protected boolean isWrite() {
            return false;
        }

        @Override
        protected void run() {
            reportValue(open().get(consistency));
        }
    }

    @Command(
            name = "add",
            description = {"Adds to the counter and prints the new value.", "With --json: value."})
    private static final class Add extends CounterCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "DELTA",
                preprocessor = RejectName.class,
                description = "The amount, which may be negative. Default: 1.")
        private long delta = 1;

        Add(CliContext environment) {
            super(environment);
        }

        @Override
        protected void run() {
            long newValue = open().add(delta);
            reportValue(newValue);
        }
    }

    @Command(
            name = "set",
            description = {"Sets the counter if it has the expected value.", "With --json: done."})
    private static final class CompareAndSet extends CounterCommand {
        @Parameters(paramLabel = "VALUE", preprocessor = RejectName.class, description = "The new value.")
        private long value;

        @Option(
                names = "--if-value",
                required = true,
                paramLabel = "N",
                description = "The expected value. Exit with 9 if it does not match.")
        private long expected;

        CompareAndSet(CliContext environment) {
            super(environment);
        }

        @Override
        protected void run() {
            boolean isSet = open().compareAndSet(expected, value);
            reportDone(isSet, ExitCode.CONFLICT, "the counter is not " + expected);
        }
    }
}
