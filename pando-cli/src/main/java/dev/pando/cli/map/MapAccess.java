package dev.pando.cli.map;

import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.recipes.ReplicatedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the client through which one command reaches the map. */
public abstract class MapAccess {
    @Option(names = "--map", paramLabel = "NAME", description = "The map's name. Default: the cluster's only map.")
    private @Nullable String name;

    private MapAccess() {}

    /** Returns access through a client of the command's own, which adds the connection options to the command. */
    static MapAccess standalone(CliContext environment) {
        return new Standalone(environment);
    }

    /**
     * Returns access through the client of {@code pando shell}.
     *
     * @param shellMap the shell's {@code --map}, or null if it has none
     */
    public static MapAccess inShell(Supplier<PandoClient> client, @Nullable String shellMap) {
        return new InShell(client, shellMap);
    }

    /** Returns the client, connecting if necessary. */
    abstract PandoClient client();

    /** Closes the client, unless it is shared. */
    abstract void release();

    abstract String choose(MapCatalog catalog, @Nullable String wanted);

    final boolean isInShell() {
        return this instanceof InShell;
    }

    final ReplicatedMap open() {
        return ReplicatedMap.of(
                client(), choose(new MapCatalog(client().status().machines()), name));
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
                client = options.connect(environment.library());
            }
            return client;
        }

        @Override
        void release() {
            if (client != null) {
                client.close();
                client = null;
            }
        }

        @Override
        String choose(MapCatalog catalog, @Nullable String wanted) {
            return catalog.choose(wanted);
        }
    }

    private static final class InShell extends MapAccess {
        /** The map that the shell prefers if none is named. */
        private static final String DEFAULT_NAME = "map";

        private final Supplier<PandoClient> client;
        private final @Nullable String shellMap;

        InShell(Supplier<PandoClient> client, @Nullable String shellMap) {
            this.client = client;
            this.shellMap = shellMap;
        }

        @Override
        PandoClient client() {
            return client.get();
        }

        @Override
        void release() {
            // The shell closes its client.
        }

        @Override
        String choose(MapCatalog catalog, @Nullable String wanted) {
            String named = wanted == null ? shellMap : wanted;
            return named == null && catalog.mayHave(DEFAULT_NAME) ? DEFAULT_NAME : catalog.choose(named);
        }
    }
}
