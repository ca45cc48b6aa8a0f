package dev.pando.http.streams;

import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Resumption;
import dev.pando.internal.limit.SharedBudget;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The keys of one prefix's latest changes, from which its watches resume. A position is the number of changes that
 * this server has seen. Not thread-safe.
 */
final class ChangeHistory {
    static final int MAX_CHANGES = 10_000;

    private static final long MAX_BYTES = 4 << 20;
    private static final int KEY_OVERHEAD_BYTES = 48;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Distinguishes these ids from those of other prefixes, other members, other clusters and earlier starts. */
    private final String idPrefix = "%016x-".formatted(RANDOM.nextLong());

    private final ArrayDeque<String> keys = new ArrayDeque<>();
    private final SharedBudget budget;
    private long bytes;
    private long position;

    ChangeHistory(SharedBudget budget) {
        this.budget = budget;
    }

    void add(String key) {
        position++;
        keys.add(key);
        count(sizeOf(key));
        while (keys.size() > MAX_CHANGES || bytes > Math.min(MAX_BYTES, budget.freeBytes())) {
            count(-sizeOf(keys.remove()));
        }
    }

    private static long sizeOf(String key) {
        return KEY_OVERHEAD_BYTES + 2L * key.length();
    }

    private void count(long more) {
        bytes += more;
        budget.add(more);
    }

    /** Records that unknown keys have changed, so no earlier position can be resumed. */
    void addUnknown() {
        position++;
        keys.clear();
        count(-bytes);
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
            throw Resumption.impossible(id, "it is not a position that this member still knows for this prefix");
        }
        if (position - found > keys.size()) {
            throw Resumption.impossible(id, "the changes after it are no longer kept");
        }
        return found;
    }

    /** Returns the keys that changed after a position from {@link #positionOf}. */
    Set<String> changedAfter(long start) {
        Set<String> changed = new LinkedHashSet<>();
        keys.stream().skip(keys.size() - (position - start)).forEach(changed::add);

        return changed;
    }
}
