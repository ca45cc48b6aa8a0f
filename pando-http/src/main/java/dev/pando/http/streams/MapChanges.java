package dev.pando.http.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.Member;
import dev.pando.http.json.Json;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.internal.format.MachineState;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.limit.SharedBudget;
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
public final class MapChanges {
    private static final SharedBudget BUDGET = new SharedBudget(HeapLimit.HTTP_CHANGED_KEYS.bytes());

    private final ReplicatedMap map;
    private final Executor executor;

    // Guarded by this.
    private final Map<String, Set<MapWatcher>> keyWatchers = new HashMap<>();
    private final WatchedPrefixes prefixes = new WatchedPrefixes(BUDGET);

    /** Keys to read in the next round: true if the key changed, false if only its current value is needed. */
    private Map<String, Boolean> due = new LinkedHashMap<>();

    /** For keys in {@link #due}, the resumed prefix watchers that missed a change. */
    private Map<String, List<MapWatcher>> missed = new HashMap<>();

    private boolean isReading;

    public MapChanges(ReplicatedMap map, Executor executor) {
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
     * @throws ProblemException if those keys are not known
     */
    Start addPrefixWatcher(MapWatcher watcher, @Nullable String lastEventId) {
        Start start;
        synchronized (this) {
            WatchedPrefixes.Prefix prefix = prefixes.of(watcher.watched());
            ChangeHistory history = prefix.history;
            start = new Start(history, lastEventId == null ? history.position() : history.positionOf(lastEventId));
            for (String key : history.changedAfter(start.position)) {
                due.putIfAbsent(key, false);
                missed.computeIfAbsent(key, absent -> new ArrayList<>()).add(watcher);
            }
            prefix.watchers.add(watcher);
        }
        read();
        return start;
    }

    /** The position from which a prefix watcher starts. */
    record Start(ChangeHistory history, long position) {}

    public synchronized void close() {
        prefixes.clear();
    }

    /** Ends all watches if the map is halted or retired, which it does not report as a change. Called periodically. */
    public void endIfStopped(Member member, String name) {
        if (!hasWatchers()) {
            return;
        }
        for (MachineStatus machine :
                member.status().machines().map(MachinesStatus::details).orElse(List.of())) {
            if (machine.name().equals(name) && MachineState.HALTED.matches(machine.state())) {
                endAll(new ProblemException(Problem.HALTED, "The watch ended. " + machine.trouble()));
            } else if (machine.name().equals(name) && MachineState.RETIRED.matches(machine.state())) {
                endAll(new ProblemException(
                        Problem.NOT_DONE, "The watch ended because the map '" + name + "' was retired."));
            }
        }
    }

    private synchronized boolean hasWatchers() {
        return !keyWatchers.isEmpty() || prefixes.watchers().findAny().isPresent();
    }

    private void endAll(ProblemException why) {
        List<MapWatcher> all;
        synchronized (this) {
            all = new ArrayList<>(prefixes.watchers().toList());
            keyWatchers.values().forEach(all::addAll);
        }
        executor.execute(() -> all.forEach(watcher -> watcher.fail(why)));
    }

    synchronized void remove(MapWatcher watcher) {
        prefixes.remove(watcher);
        keyWatchers.computeIfPresent(watcher.watched(), (key, watchers) -> {
            watchers.remove(watcher);
            return watchers.isEmpty() ? null : watchers;
        });
    }

    /** Records a change. Runs on the state machine thread, so it does only a few lookups and ignores unwatched keys. */
    void changed(String key) {
        synchronized (this) {
            boolean hasPrefixWatcher = prefixes.record(key);
            if (!hasPrefixWatcher && !keyWatchers.containsKey(key)) {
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
            overtaken = prefixes.watchers().toList();
            prefixes.clear(); // these must not be given a position after the gap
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
     * Reads the due keys and sends their values. Afterwards, those keys' prefix watchers from the start have
     * been given all changes up to their history's position at that time.
     */
    private void readRound() {
        Map<String, Boolean> round;
        Map<String, List<MapWatcher>> resumed;
        Map<String, List<Audience>> audiences = new HashMap<>();
        Map<WatchedPrefixes.Prefix, Audience> present = new HashMap<>();
        synchronized (this) {
            round = due;
            due = new LinkedHashMap<>();
            resumed = missed;
            missed = new HashMap<>();
            for (String key : round.keySet()) {
                audiences.put(
                        key,
                        prefixes.containing(key).stream()
                                .map(prefix -> present.computeIfAbsent(prefix, Audience::new))
                                .toList());
            }
        }
        List<CompletableFuture<?>> reads = new ArrayList<>();
        round.forEach((key, isChange) -> reads.add(map.getAsync(key, Consistency.LOCAL)
                .whenCompleteAsync(
                        (value, failure) -> {
                            List<MapWatcher> watchers = watchersOf(key);
                            if (isChange) {
                                audiences
                                        .getOrDefault(key, List.of())
                                        .forEach(audience -> watchers.addAll(audience.watchers));
                            } else {
                                watchers.addAll(resumed.getOrDefault(key, List.of()));
                            }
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
                    present.values().forEach(Audience::reach);
                    synchronized (this) {
                        isReading = false;
                    }
                    read(); // keys that changed during this round
                });
    }

    /** A prefix's watchers and position at the start of a round. */
    private record Audience(List<MapWatcher> watchers, long position) {
        Audience(WatchedPrefixes.Prefix prefix) {
            this(List.copyOf(prefix.watchers), prefix.history.position());
        }

        void reach() {
            watchers.forEach(watcher -> watcher.reached(position));
        }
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
    public static ObjectNode json(String key, Optional<MapValue> value) {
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
