package dev.pando.cli.map;

import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.options.PathConverter;
import dev.pando.cli.support.CliContext;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "put",
        description = {
            "Sets a map key and prints its new version.",
            MapCommand.VERBATIM_HELP,
            "With --json: key, version and done. If --if-version does not match, done is false and version is the"
                    + " current one."
        })
public final class PutCommand extends MapCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value. Default, or -, except in the shell: standard input, byte for byte.")
    private @Nullable String value;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Remove the key after this time. Default: never.")
    private @Nullable Duration ttl;

    @Option(
            names = "--if-version",
            paramLabel = "N",
            description = "Set the key only if it has this version, or no value if N is 0. Otherwise exit with 9.")
    private @Nullable Long ifVersion;

    public PutCommand(CliContext environment, MapAccess access) {
        super(environment, access);
    }

    @Override
    protected boolean isWrite() {
        return true;
    }

    @Override
    protected void run() throws IOException {
        checkArguments();
        ReplicatedMap map = access.openToSet(key);
        MapUpdate update = put(map, bytes());
        if (json) {
            print(MapFormat.json(key, update.version()).put("done", update.done()));
        } else if (update.done()) {
            environment.out().println(update.version());
        }
        if (ifVersion != null && !update.done()) {
            throw conflict(key, ifVersion, update.version());
        }
    }

    private void checkArguments() {
        if (key.isEmpty()) {
            throw usageError("KEY must not be empty");
        }
        if (value == null && access.isInShell()) {
            throw usageError("Missing required parameter: 'VALUE'; write '' for an empty one");
        }
        if (ttl != null && ttl.compareTo(Duration.ofMillis(1)) < 0) {
            throw usageError("--ttl must be at least 1ms; omit it for a key that never expires");
        }
        requireAtLeast(0, "--if-version", ifVersion);
    }

    private byte[] bytes() throws IOException {
        if (value != null && (access.isInShell() || !value.equals(PathConverter.STANDARD_STREAM))) {
            return value.getBytes(StandardCharsets.UTF_8);
        }
        return readValue(access.maxEntryBytes());
    }

    private MapUpdate put(ReplicatedMap map, byte[] bytes) {
        if (ifVersion == null) {
            return new MapUpdate(true, ttl == null ? map.put(key, bytes) : map.put(key, bytes, ttl));
        }
        return ttl == null ? map.compareAndSet(key, ifVersion, bytes) : map.compareAndSet(key, ifVersion, bytes, ttl);
    }
}
