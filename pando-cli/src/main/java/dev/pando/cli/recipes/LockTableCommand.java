package dev.pando.cli.recipes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.Recipe;
import dev.pando.recipes.ReplicatedLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command on the table that holds the locks and elections. */
abstract class LockTableCommand extends RecipeCommand {
    @Option(
            names = "--locks",
            paramLabel = "NAME",
            description = "The lock table's name. Default: the cluster's only lock table.")
    private @Nullable String table;

    LockTableCommand(CliContext environment) {
        super(environment);
    }

    final ReplicatedLock open() {
        return ReplicatedLock.of(
                client(), choose(Recipe.LOCKS, Stream.ofNullable(table).toList()));
    }

    static ObjectNode json(String name, String owner, long token) {
        return Json.object().put("name", name).put("owner", owner).put("token", token);
    }
}
