package dev.pando.recipes;

import dev.pando.Consistency;
import dev.pando.UnknownGroupException;
import dev.pando.recipes.call.Calls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The reads of a {@link ShardedMap} that involve all its shards. Stateless. */
final class ShardQueries {
    /** Added to twice a shard's share of a page, so that an uneven spread of keys rarely ends a page early. */
    private static final int SPARE_KEYS = 16;

    private ShardQueries() {}

    /** Waits until any shard responds, which shows that the map exists with this number of shards. */
    static void awaitAny(Sharding sharding, List<ReplicatedMap> shards, long timeoutMs) {
        List<CompletableFuture<Long>> reads = new ArrayList<>();
        try {
            shards.forEach(shard -> reads.add(shard.sizeAsync(Consistency.LOCAL)));
            CompletableFuture<Boolean> hasResponse = reads.get(0).newIncompleteFuture();
            AtomicInteger remaining = new AtomicInteger(reads.size());
            for (CompletableFuture<Long> read : reads) {
                CompletableFuture<?> unused = read.whenComplete((size, failure) -> {
                    if (failure == null || remaining.decrementAndGet() == 0) {
                        hasResponse.complete(failure == null);
                    }
                });
            }
            hasResponse.completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS);
            if (!Calls.await(hasResponse, "a shard of the map")) {
                explain(reads.get(0), shards.get(0));
            }
        } catch (UnknownGroupException e) {
            throw new UnknownGroupException("No shard of map '" + sharding.name() + "' with " + sharding.shards()
                    + " shards was found. Check the name and the number of shards. " + e.getMessage());
        } finally {
            reads.forEach(read -> read.cancel(false));
        }
    }

    /** Throws the first shard's failure. A read that times out lists each host's error. */
    private static void explain(CompletableFuture<Long> read, ReplicatedMap shard) {
        long unused = read.isDone()
                ? Calls.result(read)
                : shard.withTimeout(Duration.ofMillis(100)).size(Consistency.LOCAL);
    }

    /** Reads all shards at once. The first failure, or cancelling the result, cancels the other reads. */
    static <T, R> CompletableFuture<R> readAll(
            List<ReplicatedMap> shards,
            Function<ReplicatedMap, CompletableFuture<T>> read,
            Function<List<T>, R> combine) {
        List<CompletableFuture<T>> reads = shards.stream().map(read).toList();
        CompletableFuture<R> result = reads.get(0).newIncompleteFuture();
        AtomicInteger remaining = new AtomicInteger(reads.size());
        for (CompletableFuture<T> each : reads) {
            Calls.then(each, result, value -> {
                if (remaining.decrementAndGet() == 0) {
                    result.complete(
                            combine.apply(reads.stream().map(Calls::result).toList()));
                }
            });
        }
        CompletableFuture<?> unused =
                result.whenComplete((value, failure) -> reads.forEach(each -> each.cancel(false)));
        return result;
    }

    /** Returns the query for one shard's part of a page. It reads the shard's current keys. */
    static MapCommand.Page partOf(MapCommand.Page page, int shards) {
        int limit = Math.min(page.limit(), 2 * page.limit() / shards + SPARE_KEYS);
        return new MapCommand.Page(page.prefix(), page.first(), limit, MapCommand.LATEST);
    }

    /**
     * Merges the shards' parts, without the keys that are in the wrong shard. The page ends where the first incomplete
     * part ends, so that it skips no key.
     */
    static MapPage<MapValue> merge(Sharding sharding, List<MapPage<MapValue>> parts, int limit) {
        NavigableMap<String, MapValue> entries = new TreeMap<>();
        for (int shard = 0; shard < parts.size(); shard++) {
            for (Map.Entry<String, MapValue> entry : parts.get(shard).entries().entrySet()) {
                if (sharding.shardOf(entry.getKey()) == shard) {
                    entries.put(entry.getKey(), entry.getValue());
                }
            }
        }
        Optional<String> end = parts.stream()
                .filter(part -> part.cursor().isPresent())
                .map(part -> part.entries().lastKey())
                .min(String::compareTo);
        end.ifPresent(last -> entries.tailMap(last, false).clear());
        while (entries.size() > limit) {
            entries.pollLastEntry();
            end = Optional.of(entries.lastKey());
        }
        return new MapPage<>(entries, 0, end.map(last -> MapCursor.after(0, last)));
    }
}
