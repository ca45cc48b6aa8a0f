package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A bounded summary of the removals that a map's history has evicted: for a few prefixes, the latest version at which a
 * key with that prefix was removed. It may overstate, but never understates. Not thread-safe.
 */
final class RemovalSummary {
    private static final int MAX_PREFIXES = 32;
    private static final int MAX_CHARS = 64;

    /** The version up to which any key may have been removed. */
    private final long floor;

    private Map<String, Long> versions = new TreeMap<>();

    RemovalSummary(long floor) {
        this.floor = floor;
    }

    long floor() {
        return floor;
    }

    void add(MapChange change) {
        if (change.after() != null || change.version() <= floor) {
            return;
        }
        versions.merge(prefix(change.key(), MAX_CHARS), change.version(), Math::max);
        if (versions.size() > MAX_PREFIXES) {
            while (versions.size() > MAX_PREFIXES / 2) {
                int chars = versions.keySet().stream()
                                .mapToInt(String::length)
                                .max()
                                .orElseThrow()
                        * 3
                        / 4;
                Map<String, Long> shorter = new TreeMap<>();
                versions.forEach((key, version) -> shorter.merge(prefix(key, chars), version, Math::max));
                versions = shorter;
            }
        }
    }

    private static String prefix(String key, int chars) {
        return key.length() <= chars
                ? key
                : key.substring(0, Character.isLowSurrogate(key.charAt(chars)) ? chars - 1 : chars);
    }

    /** Returns whether a key of a range may have been removed after a version. */
    boolean mayHave(KeyRange range, long after) {
        return after < floor
                || versions.entrySet().stream()
                        .anyMatch(each -> each.getValue() > after
                                && (range.contains(each.getKey()) || range.key().startsWith(each.getKey())));
    }

    RemovalSummary copy() {
        RemovalSummary copy = new RemovalSummary(floor);
        copy.versions.putAll(versions);
        return copy;
    }

    void write(DataOutput out) throws IOException {
        Wire.writeNumber(out, floor);
        Wire.writeList(out, List.copyOf(versions.entrySet()), (each, target) -> {
            Wire.writeText(target, each.getKey());
            Wire.writeNumber(target, each.getValue());
        });
    }

    static RemovalSummary read(DataInput in) throws IOException {
        RemovalSummary summary = new RemovalSummary(Wire.readNumber(in));
        for (long left = Wire.readNumber(in); left > 0; left--) {
            summary.versions.put(Wire.readText(in), Wire.readNumber(in));
        }
        return summary;
    }
}
