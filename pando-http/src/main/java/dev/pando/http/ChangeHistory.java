package dev.pando.http;

import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The keys of the map's latest changes, from which a prefix watch resumes. A position is the number of changes that
 * this server has seen. Not thread-safe.
 */
final class ChangeHistory {
    static final int MAX_CHANGES = 10_000;

    private static final long MAX_CHARS = 2 << 20;

    /** Distinguishes this server's ids from those of other members, other clusters and earlier starts. */
    private final String idPrefix = "%016x-".formatted(new SecureRandom().nextLong());

    private final ArrayDeque<String> keys = new ArrayDeque<>();
    private long chars;
    private long position;

    void add(String key) {
        position++;
        keys.add(key);
        chars += key.length();
        while (keys.size() > MAX_CHANGES || chars > MAX_CHARS) {
            chars -= keys.remove().length();
        }
    }

    /** Records that unknown keys have changed, so no earlier position can be resumed. */
    void addUnknown() {
        position++;
        keys.clear();
        chars = 0;
    }

    long position() {
        return position;
    }

    /** Returns the event id of a position. May be called by any thread. */
    String id(long of) {
        return idPrefix + of;
    }

    /** @throws ProblemException if the changes after the id are not all known */
    long positionOf(String id) {
        long found = id.startsWith(idPrefix) ? Resumption.number(id.substring(idPrefix.length())) : -1;
        if (found < 0 || found > position) {
            throw Resumption.impossible(id, "it is not a position that this member has sent since it started");
        }
        if (position - found > keys.size()) {
            throw Resumption.impossible(id, "the changes after it are no longer kept");
        }
        return found;
    }

    /** Returns the keys with a prefix that changed after a position from {@link #positionOf}. */
    Set<String> changedAfter(long start, String prefix) {
        Set<String> changed = new LinkedHashSet<>();
        keys.stream()
                .skip(keys.size() - (position - start))
                .filter(key -> key.startsWith(prefix))
                .forEach(changed::add);
        return changed;
    }
}
