package dev.pando.cli.map;

import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.ReplicatedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Removes a map key.",
            "Also succeeds if the key has no value. " + MapCommand.VERBATIM_HELP,
            "With --json: key and deleted."
        })
public final class DeleteCommand extends MapCommand {
    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Option(
            names = "--if-version",
            paramLabel = "N",
            description = "Remove the key only if it has this version. Otherwise exit with 9.")
    private @Nullable Long ifVersion;

    public DeleteCommand(CliContext environment, MapAccess access) {
        super(environment, access);
    }

    @Override
    protected boolean isWrite() {
        return true;
    }

    @Override
    protected void run() {
        requireAtLeast(1, "--if-version", ifVersion);
        ReplicatedMap map = access.open(key);
        MapUpdate update = ifVersion == null ? new MapUpdate(map.remove(key), 0) : map.remove(key, ifVersion);
        if (json) {
            print(Json.object().put("key", key).put("deleted", update.done()));
        }
        if (ifVersion != null && !update.done()) {
            throw conflict(key, ifVersion, update.version());
        }
        if (!json) {
            environment.out().println(update.done() ? "deleted" : "'" + key + "' had no value");
        }
    }
}
