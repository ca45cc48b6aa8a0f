package dev.pando.cli.map;

import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.options.ConnectionOptions;
import dev.pando.cli.options.RecipeCatalog;
import dev.pando.cli.options.Shards;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Recipe;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the client through which one command reaches the map. */
public abstract class MapAccess {
    @Option(names = "--map", paramLabel = "NAME", description = "The map's name. Default: the cluster's only map.")
    private @Nullable String name;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "On hosts, without --group: the sharded map's number of groups. Default: look it up.")
    private @Nullable Integer shardCount;

    /** The client of the shard that holds the command's key, once that is open. */
    private @Nullable PandoClient shard;

    private MapAccess() {}

    /** Returns access through a client of the command's own, which adds the connection options to the command. */
    public static MapAccess standalone(CliContext environment) {
        return new Standalone(environment);
    }

    /**
     * Returns access through the client of {@code pando shell}.
     *
     * @param shellMap the shell's {@code --map}, or null if it has none
     * @param group the shell's {@code --group}, or null if it has none
     */
    public static MapAccess inShell(Supplier<PandoClient> client, @Nullable String shellMap, @Nullable String group) {
        return new InShell(client, shellMap, group);
    }

    /** Returns the client, connecting if necessary. */
    abstract PandoClient client();

    /** Closes the client, unless it is shared. */
    abstract void releaseClient();

    /** Returns the name to use if the command has no {@code --map}, or null. */
    abstract @Nullable String defaultName();

    /** Returns the {@code --group} of the client, or null. */
    abstract @Nullable String group();

    abstract String choose(RecipeCatalog catalog, @Nullable String named);

    final boolean isInShell() {
        return this instanceof InShell;
    }

    /** Returns the sharded map that the command means; empty if the client is connected to a single cluster or group. */
    final Optional<Shards> shards() {
        Optional<Groups> groups = ConnectionOptions.groupsOf(client());
        if (groups.isEmpty() && shardCount != null) {
            throw new CommandException(
                    ExitCode.USAGE, "--shards applies only to hosts, and only without --group; leave it out");
        }
        return groups.map(found -> Shards.find(found, wantedName(), shardCount));
    }

    /** Opens the map of a single cluster or group. */
    final ReplicatedMap open() {
        return open(client(), wantedName());
    }

    /** Opens the map that holds a key, which may be one shard. */
    final ReplicatedMap open(String key) {
        Shards shards = shards().orElse(null);
        if (shards == null) {
            return open();
        }
        shard = client().group(shards.groupOf(key));
        return open(shard, shards.map());
    }

    /** Like {@link #open(String)}, but rejects a {@code --group} that is not the key's shard. */
    final ReplicatedMap openToSet(String key) {
        String group = group();
        if (group == null || shards().isPresent()) {
            return open(key);
        }
        String map = nameIn(client(), wantedName());
        ShardedMap.redirect(map, group, key).ifPresent(right -> {
            throw new CommandException(
                    ExitCode.USAGE,
                    "the key belongs to shard '" + right + "', not to '" + group
                            + "'; nothing was changed. Leave out --group, or give --group " + right + ".");
        });
        return ReplicatedMap.of(client(), map);
    }

    private ReplicatedMap open(PandoClient cluster, @Nullable String wanted) {
        return ReplicatedMap.of(cluster, nameIn(cluster, wanted));
    }

    private String nameIn(PandoClient cluster, @Nullable String wanted) {
        return choose(new RecipeCatalog(Recipe.MAP, cluster), wanted);
    }

    /** Returns the limit of the cluster whose map was opened. */
    final int maxEntryBytes() {
        return (shard == null ? client() : shard).maxEntryBytes();
    }

    final void release() {
        if (shard != null) {
            shard.close();
            shard = null;
        }
        releaseClient();
    }

    private @Nullable String wantedName() {
        return name == null ? defaultName() : name;
    }

    private static final class Standalone extends MapAccess {
        private final CliContext environment;

        @Mixin
        private ClientOptions options = new ClientOptions();

        private @Nullable PandoClient client;

        Standalone(CliContext environment) {
            this.environment = environment;
        }

        @Override
        PandoClient client() {
            if (client == null) {
                client = options.connectAllowingHosts(environment.library());
            }
            return client;
        }

        @Override
        @Nullable String defaultName() {
            return null;
        }

        @Override
        @Nullable String group() {
            return options.group();
        }

        @Override
        void releaseClient() {
            if (client != null) {
                client.close();
                client = null;
            }
        }

        @Override
        String choose(RecipeCatalog catalog, @Nullable String named) {
            return catalog.choose(named);
        }
    }

    private static final class InShell extends MapAccess {
        /** The map that the shell prefers if none is named. */
        private static final String DEFAULT_NAME = "map";

        private final Supplier<PandoClient> client;
        private final @Nullable String shellMap;
        private final @Nullable String group;

        InShell(Supplier<PandoClient> client, @Nullable String shellMap, @Nullable String group) {
            this.client = client;
            this.shellMap = shellMap;
            this.group = group;
        }

        @Override
        PandoClient client() {
            return client.get();
        }

        @Override
        @Nullable String defaultName() {
            return shellMap;
        }

        @Override
        @Nullable String group() {
            return group;
        }

        @Override
        void releaseClient() {
            // The shell closes its client.
        }

        @Override
        String choose(RecipeCatalog catalog, @Nullable String named) {
            return named == null && catalog.mayHave(DEFAULT_NAME) ? DEFAULT_NAME : catalog.choose(named);
        }
    }
}
