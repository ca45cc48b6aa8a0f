package dev.pando.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.Member;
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
import org.jspecify.annotations.Nullable;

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

    /** For keys in {@link #due}, the resumed prefix watchers that missed a change. */
    private Map<String, List<MapWatcher>> missed = new HashMap<>();

    private final ChangeHistory history = new ChangeHistory();

    /** Changes are recorded only once a client has watched a prefix. */
    private boolean isRecording;

    private boolean isReading;

    MapChanges(ReplicatedMap map, Executor executor) {
        this.map = map;
        this.executor = executor;
    }

    /** Adds the watcher of a single key, which immediately receives the current value. */
    void addKeyWatcher(MapWatcher watcher) {
        synchronized (this) {
            keyWatchers
                    .computeIfAbsent(watcher.watched(), key -> new LinkedHashSet<>())
                    .add(watcher);
            due.putIfAbsent(watcher.watched(), false);
        }
        read();
    }

    /**
     * Adds the watcher of a prefix, which receives the keys that changed after its last event id, if it has one.
     *
     * @return the position from which the watcher starts
     * @throws ProblemException if those keys are not known
     */
    long addPrefixWatcher(MapWatcher watcher, @Nullable String lastEventId) {
        long start;
        synchronized (this) {
            start = lastEventId == null ? history.position() : history.positionOf(lastEventId);
            for (String key : history.changedAfter(start, watcher.watched())) {
                due.putIfAbsent(key, false);
                missed.computeIfAbsent(key, absent -> new ArrayList<>()).add(watcher);
            }
            isRecording = true;
            prefixWatchers.add(watcher);
        }
        read();
        return start;
    }

    /** Returns the event id with which a prefix watch resumes from a position. */
    String eventId(long position) {
        return history.id(position);
    }

    /** Ends all watches if the map is halted or retired, which it does not report as a change. Called periodically. */
    void endIfStopped(Member member, String name) {
        if (!hasWatchers()) {
            return;
        }
        for (MachineStatus machine :
                member.status().machines().map(MachinesStatus::details).orElse(List.of())) {
            if (machine.name().equals(name) && machine.state().equals("halted")) {
                endAll(new ProblemException(Problem.HALTED, "The watch ended. " + machine.trouble()));
            } else if (machine.name().equals(name) && machine.state().equals("retired")) {
                endAll(new ProblemException(
                        Problem.NOT_DONE, "The watch ended because the map '" + name + "' was retired."));
            }
        }
    }

    private synchronized boolean hasWatchers() {
        return !keyWatchers.isEmpty() || !prefixWatchers.isEmpty();
    }

    private void endAll(ProblemException why) {
        List<MapWatcher> all;
        synchronized (this) {
            all = new ArrayList<>(prefixWatchers);
            keyWatchers.values().forEach(all::addAll);
        }
        executor.execute(() -> all.forEach(watcher -> watcher.fail(why)));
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
            if (isRecording) {
                history.add(key);
            }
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
            prefixWatchers.clear(); // these must not be given a position after the gap
            history.addUnknown();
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

    /**
     * Reads the due keys and sends their values. Afterwards, the prefix watchers that were present at the start have
     * been given all changes up to the history's position at that time.
     */
    private void readRound() {
        Map<String, Boolean> round;
        Map<String, List<MapWatcher>> resumed;
        List<MapWatcher> present;
        long position;
        synchronized (this) {
            round = due;
            due = new LinkedHashMap<>();
            resumed = missed;
            missed = new HashMap<>();
            present = List.copyOf(prefixWatchers);
            position = history.position();
        }
        List<CompletableFuture<?>> reads = new ArrayList<>();
        round.forEach((key, isChange) -> reads.add(map.getAsync(key, Consistency.LOCAL)
                .whenCompleteAsync(
                        (value, failure) -> {
                            List<MapWatcher> watchers = watchersOf(key);
                            watchers.addAll(isChange ? present : resumed.getOrDefault(key, List.of()));
                            if (failure == null) {
                                notifyWatchers(key, value, watchers);
                            } else {
                                ProblemException why = ProblemException.ofRead(failure);
                                watchers.forEach(watcher -> watcher.fail(why));
                            }
                        },
                        executor)));
        CompletableFuture<?> unused = CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> {
                    present.forEach(watcher -> watcher.reached(position));
                    synchronized (this) {
                        isReading = false;
                    }
                    read(); // keys that changed during this round
                });
    }

    private static void notifyWatchers(String key, Optional<MapValue> value, List<MapWatcher> watchers) {
        long version = value.map(MapValue::version).orElse(0L);
        byte[] json = Json.bytes(json(key, value));
        watchers.forEach(watcher -> watcher.changed(key, version, json));
    }

    private synchronized List<MapWatcher> watchersOf(String key) {
        return new ArrayList<>(keyWatchers.getOrDefault(key, Set.of()));
    }

    /** Returns a key and its value as watches and listings show them. */
    static ObjectNode json(String key, Optional<MapValue> value) {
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
