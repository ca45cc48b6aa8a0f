package dev.pando.http;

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
 * The prefixes of a map that HTTP clients watch. One without watchers keeps its history, so that they can resume, until
 * the budget runs short. Not thread-safe.
 */
final class WatchedPrefixes {
    private static final int OVERHEAD_BYTES = 512;

    private final SharedBudget budget;
    private final Map<String, Prefix> byText = new HashMap<>();

    /** How many prefixes have each length, which tells what to look up for a key. */
    private final NavigableMap<Integer, Integer> lengths = new TreeMap<>();

    /** The prefixes that may have no watcher, the longest unused first. */
    private final Set<Prefix> unused = new LinkedHashSet<>();

    static final class Prefix {
        final String text;
        final ChangeHistory history;
        final Set<MapWatcher> watchers = new LinkedHashSet<>();

        private Prefix(String text, ChangeHistory history) {
            this.text = text;
            this.history = history;
        }

        private long bytes() {
            return OVERHEAD_BYTES + 2L * text.length();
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
            unused.add(prefix);
        }
        return prefix;
    }

    void remove(MapWatcher watcher) {
        Prefix prefix = byText.get(watcher.watched());
        if (prefix != null && prefix.watchers.remove(watcher) && prefix.watchers.isEmpty()) {
            unused.remove(prefix);
            unused.add(prefix);
        }
    }

    List<Prefix> containing(String key) {
        return lengths.isEmpty()
                ? List.of()
                : lengths.headMap(key.length(), true).keySet().stream()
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
        unused.clear();
    }

    private void evict() {
        for (Iterator<Prefix> oldest = unused.iterator();
                (long) OVERHEAD_BYTES * unused.size() > budget.freeBytes(); ) {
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
        prefix.history.addUnknown();
        budget.add(-prefix.bytes());
    }
}
