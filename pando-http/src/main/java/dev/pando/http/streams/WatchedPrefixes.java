package dev.pando.http.streams;

import dev.pando.internal.limit.SharedBudget;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The key prefixes of one map that HTTP clients watch, each with its watchers and its recent changes. A client that
 * reconnects resumes from those changes. A prefix therefore stays after its last watcher has left, until the memory
 * budget runs short. Not thread-safe: {@link MapChanges} calls it under its lock.
 */
final class WatchedPrefixes {
    /** The approximate memory of a prefix, without its text and its changes. */
    private static final int OVERHEAD_BYTES = 512;

    private final SharedBudget budget;
    private final Map<String, Prefix> byText = new HashMap<>();

    /** The number of prefixes of each length. Finding a key's prefixes takes one look-up for each length. */
    private final NavigableMap<Integer, Integer> lengths = new TreeMap<>();

    /**
     * The prefixes that may have no watcher, the longest unused first. A prefix stays here when it gains a watcher, so
     * {@link #evict} checks again.
     */
    private final Set<Prefix> evictionCandidates = new LinkedHashSet<>();

    static final class Prefix {
        final String text;
        final ChangeHistory history;
        final Set<MapWatcher> watchers = new LinkedHashSet<>();

        private Prefix(String text, ChangeHistory history) {
            this.text = text;
            this.history = history;
        }

        private long bytes() {
            return OVERHEAD_BYTES + (long) Character.BYTES * text.length();
        }
    }

    WatchedPrefixes(SharedBudget budget) {
        this.budget = budget;
    }

    /** Returns a prefix, whose history begins now if it is new. */
    Prefix of(String text) {
        Prefix prefix = byText.get(text);
        if (prefix == null) {
            evict();
            prefix = new Prefix(text, new ChangeHistory(budget));
            byText.put(text, prefix);
            lengths.merge(text.length(), 1, Integer::sum);
            budget.add(prefix.bytes());
            evictionCandidates.add(prefix);
        }
        return prefix;
    }

    void remove(MapWatcher watcher) {
        Prefix prefix = byText.get(watcher.watched());
        if (prefix == null) {
            return;
        }
        boolean wasWatching = prefix.watchers.remove(watcher);
        if (wasWatching && prefix.watchers.isEmpty()) {
            // Moves the prefix to the end of the eviction order.
            evictionCandidates.remove(prefix);
            evictionCandidates.add(prefix);
        }
    }

    /** Returns the prefixes with which a key starts. */
    List<Prefix> containing(String key) {
        if (lengths.isEmpty()) {
            return List.of();
        }
        return lengths.headMap(key.length(), true).keySet().stream()
                .map(length -> byText.get(key.substring(0, length)))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Records a change, and returns whether a watcher needs it. */
    boolean record(String key) {
        boolean isWatched = false;
        for (Prefix prefix : containing(key)) {
            prefix.history.add(key);
            isWatched |= !prefix.watchers.isEmpty();
        }
        return isWatched;
    }

    Stream<MapWatcher> watchers() {
        return byText.values().stream().flatMap(prefix -> prefix.watchers.stream());
    }

    /** Forgets all prefixes and watchers, so that no earlier position can be resumed. */
    void clear() {
        List.copyOf(byText.values()).forEach(this::forget);
        evictionCandidates.clear();
    }

    /** Forgets the oldest unwatched prefixes, until the overhead of the others is at most the free budget. */
    private void evict() {
        Iterator<Prefix> oldest = evictionCandidates.iterator();
        while ((long) OVERHEAD_BYTES * evictionCandidates.size() > budget.freeBytes()) {
            Prefix prefix = oldest.next();
            oldest.remove();
            if (prefix.watchers.isEmpty()) {
                forget(prefix);
            }
        }
    }

    private void forget(Prefix prefix) {
        byText.remove(prefix.text);
        lengths.computeIfPresent(prefix.text.length(), (length, count) -> count == 1 ? null : count - 1);
        prefix.history.addUnknown(); // returns the history's memory to the budget
        budget.add(-prefix.bytes());
    }
}
