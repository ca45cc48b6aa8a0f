package dev.pando.cli.options;

import dev.pando.CompactionPolicy;
import dev.pando.RaftOptions;
import dev.pando.cli.support.DefaultQuotas;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that say what the log of a member, or of each of a host's groups, holds and how much of it is kept. */
final class LogContentOptions {
    @Option(
            names = "--map",
            paramLabel = "NAME",
            description = "Run a replicated map with this name on the log. Must be the same on all members,"
                    + " including those that join. Rules out `pando append`.")
    private @Nullable String map;

    @Option(
            names = "--map-memory",
            paramLabel = "SIZE",
            converter = SizeConverter.Limit.class,
            description = "Heap for all maps of this process, or `unlimited`. Sets their default quotas; see `pando"
                    + " help quota`. Default: a quarter of the heap.")
    private @Nullable Long mapMemory;

    @Option(
            names = "--compact-after",
            paramLabel = "SIZE",
            converter = SizeConverter.Large.class,
            description = "Snapshot the map and compact the log once the log has grown by at least this size"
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

    @Nullable String map() {
        return map;
    }

    /** Starts to set default quotas, unless there is no map. */
    Optional<DefaultQuotas> startQuotas(CompletableFuture<?> stopped) {
        long bytes = mapMemory == null ? Runtime.getRuntime().maxMemory() / 4 : mapMemory;
        return Optional.ofNullable(map).map(name -> DefaultQuotas.start(name, bytes, stopped));
    }

    /**
     * @param registerMap adds the map with the given name to the options
     * @throws IllegalArgumentException if a value is out of range, or the options contradict each other
     */
    RaftOptions applyTo(RaftOptions given, BiFunction<RaftOptions, String, RaftOptions> registerMap) {
        if (compactAfter != null && map == null) {
            throw new IllegalArgumentException(
                    "--compact-after requires --map; for a raw log, use --retain-size or --retain-age");
        }
        if (mapMemory != null && map == null) {
            throw new IllegalArgumentException("--map-memory requires --map");
        }
        RaftOptions options = map == null ? given : registerMap.apply(given, map);
        if (compactAfter != null) {
            options = options.compaction(CompactionPolicy.bySize(compactAfter));
        }
        options = retention.applyTo(options);
        return segment == null ? options : options.segmentBytes(segment);
    }
}
