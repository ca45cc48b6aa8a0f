package dev.pando.recipes;

import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A reader may ask for changes that a {@link MapHistory} has already evicted. It can still be served if none of those
 * changes concerned its keys. A key that exists shows when it was last written, but a removed key leaves no trace. This
 * class therefore summarizes the evicted removals.
 *
 * <p>For a few prefixes, it keeps the latest version at which a key with that prefix was removed. When there are too
 * many prefixes, it shortens them until they coincide. It may therefore report a removal that did not happen, but it
 * never misses one. Not thread-safe.
 */
final class RemovalSummary {
    private static final int MAX_PREFIXES = 32;
    private static final int MAX_CHARS = 64;

    /** The version at which the summary begins. Up to this version, any key may have been removed. */
    private final long floor;

    private Map<String, Long> lastRemovalByPrefix = new TreeMap<>();

    RemovalSummary(long floor) {
        this.floor = floor;
    }

    long floor() {
        return floor;
    }

    /** Records an evicted change, if it is a removal. */
    void add(MapChange change) {
        if (change.after() != null || change.version() <= floor) {
            return;
        }
        lastRemovalByPrefix.merge(prefix(change.key(), MAX_CHARS), change.version(), Math::max);
        if (lastRemovalByPrefix.size() > MAX_PREFIXES) {
            while (lastRemovalByPrefix.size() > MAX_PREFIXES / 2) {
                shortenPrefixes();
            }
        }
    }

    /** Truncates all prefixes to three quarters of the longest, and merges those that become equal. */
    private void shortenPrefixes() {
        int longest = lastRemovalByPrefix.keySet().stream()
                .mapToInt(String::length)
                .max()
                .orElseThrow();
        int chars = longest * 3 / 4;
        Map<String, Long> shorter = new TreeMap<>();
        lastRemovalByPrefix.forEach((key, version) -> shorter.merge(prefix(key, chars), version, Math::max));
        lastRemovalByPrefix = shorter;
    }

    private static String prefix(String key, int chars) {
        if (key.length() <= chars) {
            return key;
        }
        boolean splitsSurrogatePair = Character.isLowSurrogate(key.charAt(chars));
        return key.substring(0, splitsSurrogatePair ? chars - 1 : chars);
    }

    /** Returns whether a key of a range may have been removed after a version. */
    boolean mayHave(KeyRange range, long after) {
        if (after < floor) {
            return true;
        }
        return lastRemovalByPrefix.entrySet().stream()
                .anyMatch(removal -> removal.getValue() > after && overlaps(range, removal.getKey()));
    }

    private static boolean overlaps(KeyRange range, String prefix) {
        return range.contains(prefix) || range.key().startsWith(prefix);
    }

    RemovalSummary copy() {
        RemovalSummary copy = new RemovalSummary(floor);
        copy.lastRemovalByPrefix.putAll(lastRemovalByPrefix);
        return copy;
    }

    void write(DataOutput out) throws IOException {
        Wire.writeNumber(out, floor);
        Wire.writeList(out, List.copyOf(lastRemovalByPrefix.entrySet()), (removal, target) -> {
            Wire.writeText(target, removal.getKey());
            Wire.writeNumber(target, removal.getValue());
        });
    }

    static RemovalSummary read(DataInput in) throws IOException {
        RemovalSummary summary = new RemovalSummary(Wire.readNumber(in));
        for (long left = Wire.readNumber(in); left > 0; left--) {
            String prefix = Wire.readText(in);
            long version = Wire.readNumber(in);
            summary.lastRemovalByPrefix.put(prefix, version);
        }
        return summary;
    }
}
