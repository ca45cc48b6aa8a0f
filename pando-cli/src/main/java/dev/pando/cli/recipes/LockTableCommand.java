package dev.pando.cli.recipes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.Recipe;
import dev.pando.recipes.ReplicatedLock;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The base of {@code pando lock}, {@code locks}, {@code unlock} and {@code elect}. It selects the lock table: the state
 * machine that holds any number of named locks.
 */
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
        List<String> givenNames = table == null ? List.of() : List.of(table);
        return ReplicatedLock.of(client(), choose(Recipe.LOCKS, givenNames));
    }

    static ObjectNode json(String name, String owner, long token) {
        return Json.object().put("name", name).put("owner", owner).put("token", token);
    }
}
