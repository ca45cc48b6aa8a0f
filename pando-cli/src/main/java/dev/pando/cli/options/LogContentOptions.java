package dev.pando.cli.options;

import dev.pando.CompactionPolicy;
import dev.pando.RaftOptions;
import dev.pando.cli.support.DefaultQuotas;
import dev.pando.cli.support.Recipe;
import dev.pando.http.HttpOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that say what the log of a member, or of each of a host's groups, holds and how much of it is kept. */
final class LogContentOptions {
    @Option(
            names = "--map",
            paramLabel = "NAME",
            description = "Run a replicated map with this name on the log. Must be the same on all members,"
                    + " including those that join. Rules out `pando append`. May be repeated; HTTP requests must"
                    + " then name their map.")
    private List<String> maps = List.of();

    @Option(
            names = "--locks",
            paramLabel = "NAME",
            description =
                    "Like --map, for a lock table, which holds any number of locks and elections. May be repeated.")
    private List<String> locks = List.of();

    @Option(
            names = "--maps",
            paramLabel = "NAME",
            split = ",",
            description = "Comma-separated maps to run after those of --map. Use it in a variable or a configuration"
                    + " file, where --map cannot be repeated.")
    private List<String> listedMaps = List.of();

    @Option(names = "--lock-tables", paramLabel = "NAME", split = ",", description = "Like --maps, for --locks.")
    private List<String> listedLocks = List.of();

    @Option(
            names = "--queue",
            paramLabel = "NAME",
            split = ",",
            description = "Like --map, for a work queue. May be repeated.")
    private List<String> queues = List.of();

    @Option(
            names = "--counter",
            paramLabel = "NAME",
            split = ",",
            description = "Like --map, for a counter. May be repeated.")
    private List<String> counters = List.of();

    @Option(
            names = "--map-memory",
            paramLabel = "SIZE",
            converter = SizeConverter.Limit.class,
            description = "Heap for all maps, locks and queues of this process, or `unlimited`. Sets their default"
                    + " quotas; see `pando help quota`. Default: a quarter of the heap.")
    private @Nullable Long mapMemory;

    @Option(
            names = "--compact-after",
            paramLabel = "SIZE",
            converter = SizeConverter.Large.class,
            description = "Take a snapshot and compact the log once the log has grown by at least this size"
                    + " and at least the snapshot's size. Default: 64MiB.")
    private @Nullable Long compactAfter;

    @Mixin
    private RetentionOptions retention = new RetentionOptions();

    @Option(
            names = "--segment",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Log segment size, 8KiB to 1GiB. The log can exceed --compact-after or --retain-size by"
                    + " this much. Default: 32MiB, or a quarter of --retain-size if that is less.")
    private @Nullable Integer segment;

    List<String> maps() {
        return Stream.concat(maps.stream(), listedMaps.stream()).toList();
    }

    private List<String> lockTables() {
        return Stream.concat(locks.stream(), listedLocks.stream()).toList();
    }

    /** Returns the state machines to run, by name. */
    private Map<String, Recipe> recipes() {
        Map<String, Recipe> recipes = new LinkedHashMap<>();
        maps().forEach(name -> add(recipes, Recipe.MAP, name));
        lockTables().forEach(name -> add(recipes, Recipe.LOCKS, name));
        queues.forEach(name -> add(recipes, Recipe.QUEUE, name));
        counters.forEach(name -> add(recipes, Recipe.COUNTER, name));
        return recipes;
    }

    private static void add(Map<String, Recipe> recipes, Recipe recipe, String name) {
        Recipe earlier = recipes.put(name, recipe);
        if (earlier != null) {
            throw new IllegalArgumentException(
                    earlier.flag + " and " + recipe.flag + " both name '" + name + "'; give each its own name");
        }
    }

    /** Returns the given flags that register a state machine or limit its memory. */
    List<String> machineFlags() {
        Stream<String> registering = recipes().values().stream().map(recipe -> recipe.flag);
        Stream<String> limiting = mapMemory == null ? Stream.empty() : Stream.of("--map-memory");
        return Stream.concat(registering, limiting).toList();
    }

    boolean hasCompactAfter() {
        return compactAfter != null;
    }

    private boolean hasQuotas() {
        return !maps().isEmpty() || !lockTables().isEmpty() || !queues.isEmpty();
    }

    /** Adds the locks, queues and counters to what an HTTP server serves. */
    HttpOptions serve(HttpOptions options) {
        return options.lockTables(lockTables()).queues(queues).counters(counters);
    }

    /** Starts to set default quotas, unless no state machine has one. */
    Optional<DefaultQuotas> startQuotas(CompletableFuture<?> stopped) {
        long bytes = mapMemory == null ? Runtime.getRuntime().maxMemory() / 4 : mapMemory;
        return hasQuotas() ? Optional.of(DefaultQuotas.start(recipes(), bytes, stopped)) : Optional.empty();
    }

    /**
     * @param registerMap adds the map with the given name to the options
     * @throws IllegalArgumentException if a value is out of range, or the options contradict each other
     */
    RaftOptions applyTo(RaftOptions given, BiFunction<RaftOptions, String, RaftOptions> registerMap) {
        if (compactAfter != null && recipes().isEmpty()) {
            throw new IllegalArgumentException(
                    "--compact-after requires --map, --locks, --queue or --counter; for a raw log,"
                            + " use --retain-size or --retain-age");
        }
        if (mapMemory != null && !hasQuotas()) {
            throw new IllegalArgumentException("--map-memory requires --map, --locks or --queue");
        }
        RaftOptions options = given;
        for (Map.Entry<String, Recipe> each : recipes().entrySet()) {
            Recipe recipe = each.getValue();
            String name = each.getKey();
            options = recipe == Recipe.MAP ? registerMap.apply(options, name) : recipe.register(options, name);
        }
        if (compactAfter != null) {
            options = options.compaction(CompactionPolicy.bySize(compactAfter));
        }
        options = retention.applyTo(options);
        return segment == null ? options : options.segmentBytes(segment);
    }
}
