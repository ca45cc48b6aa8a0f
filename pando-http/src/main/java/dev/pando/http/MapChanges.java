package dev.pando.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Notifies each {@link MapWatcher} of changes to the replicated key-value map. The map's state machine reports only
 * which keys changed. Their values are read afterwards, in sequential rounds, so every watcher receives the latest
 * value last but may skip intermediate values. Thread-safe.
 */
final class MapChanges {
    private final ReplicatedMap map;
    private final Executor executor;

    // Guarded by this.
    private final Map<String, Set<MapWatcher>> keyWatchers = new HashMap<>();
    private final Set<MapWatcher> prefixWatchers = new LinkedHashSet<>();

    /** Keys to read in the next round: true if the key changed, false if only its current value is needed. */
    private Map<String, Boolean> due = new LinkedHashMap<>();

    private boolean isReading;

    MapChanges(ReplicatedMap map, Executor executor) {
        this.map = map;
        this.executor = executor;
    }

    /** @param watcher immediately receives the current value if it watches a single key */
    void add(MapWatcher watcher) {
        synchronized (this) {
            if (watcher.isOfPrefix()) {
                prefixWatchers.add(watcher);
                return;
            }
            keyWatchers
                    .computeIfAbsent(watcher.watched(), key -> new LinkedHashSet<>())
                    .add(watcher);
            due.putIfAbsent(watcher.watched(), false);
        }
        read();
    }

    synchronized void remove(MapWatcher watcher) {
        prefixWatchers.remove(watcher);
        keyWatchers.computeIfPresent(watcher.watched(), (key, watchers) -> {
            watchers.remove(watcher);
            return watchers.isEmpty() ? null : watchers;
        });
    }

    /** Records a change. Runs on the state machine thread, so it does only a few lookups and ignores unwatched keys. */
    void changed(String key) {
        synchronized (this) {
            if (prefixWatchers.isEmpty() && !keyWatchers.containsKey(key)) {
                return;
            }
            due.put(key, true);
        }
        read();
    }

    /** Called when an installed snapshot has replaced the whole map. */
    void replaced() {
        List<MapWatcher> overtaken;
        synchronized (this) {
            keyWatchers.keySet().forEach(key -> due.putIfAbsent(key, false));
            overtaken = List.copyOf(prefixWatchers);
        }
        executor.execute(() -> overtaken.forEach(MapWatcher::snapshotInstalled));
        read();
    }

    private void read() {
        synchronized (this) {
            if (isReading || due.isEmpty()) {
                return;
            }
            isReading = true;
        }
        executor.execute(this::readRound);
    }

    private void readRound() {
        Map<String, Boolean> round;
        synchronized (this) {
            round = due;
            due = new LinkedHashMap<>();
        }
        List<CompletableFuture<?>> reads = new ArrayList<>();
        round.forEach((key, isChange) -> reads.add(map.getAsync(key, Consistency.LOCAL)
                .whenCompleteAsync(
                        (value, failure) -> {
                            if (failure == null) {
                                notifyWatchers(key, value, isChange);
                            } else {
                                ProblemException why = ProblemException.ofRead(failure);
                                watchersOf(key, isChange).forEach(watcher -> watcher.fail(why));
                            }
                        },
                        executor)));
        CompletableFuture<?> unused = CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> {
                    synchronized (this) {
                        isReading = false;
                    }
                    read(); // keys that changed during this round
                });
    }

    private void notifyWatchers(String key, Optional<MapValue> value, boolean isChange) {
        long version = value.map(MapValue::version).orElse(0L);
        byte[] json = Json.bytes(json(key, value));
        watchersOf(key, isChange).forEach(watcher -> watcher.changed(key, version, json));
    }

    private synchronized List<MapWatcher> watchersOf(String key, boolean isChange) {
        List<MapWatcher> watchers = new ArrayList<>(keyWatchers.getOrDefault(key, Set.of()));
        if (isChange) {
            watchers.addAll(prefixWatchers);
        }
        return watchers;
    }

    private static ObjectNode json(String key, Optional<MapValue> value) {
        ObjectNode node = Json.object();
        node.put("key", key);
        node.put("version", value.map(MapValue::version).orElse(0L));
        value.ifPresent(present -> {
            Json.putBytes(node, "value", present.bytes());
            present.expiryMs().ifPresent(expiry -> node.put("expiresAtMs", expiry));
        });
        return node;
    }
}
