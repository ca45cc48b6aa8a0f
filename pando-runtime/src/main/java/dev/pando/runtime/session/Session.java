package dev.pando.runtime.session;

import dev.pando.core.membership.MemberId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of one client's or member's session at one position in the log (§6.3). The session numbers its entries so
 * that duplicates can be dropped. These sequence numbers appear in the log in order, without gaps, each once. Not
 * thread-safe.
 *
 * <p>Requests name the opening index, so that a delayed one cannot apply twice under a reopened id. The opening entry
 * holds the time to live, so members with different options agree on expiry.
 */
public final class Session {
    /** For how many of its latest sequence numbers a session remembers the log index. */
    public static final int WINDOW = 1024;

    private final long id;
    private final @Nullable MemberId owner;

    /** How much replicated time may pass after its latest entry before it expires. Unused if there is an owner. */
    private final long ttlMs;

    /** The index of the entry that opened the session. Together with the id, it identifies the session permanently. */
    private final long openedIndex;

    /** The last sequence number in the log; 0 before the first. Only grows. */
    private long lastSequence;

    /** The index of its latest entry. Only grows. */
    private long lastIndex;

    /** The replicated time of its latest entry. Never decreases. */
    private long lastTimeMs;

    private final RecentRuns recentRuns = new RecentRuns();

    /**
     * Consecutive sequence numbers at consecutive log indexes.
     *
     * @param firstSequence the first sequence number
     * @param count the number of entries
     * @param firstIndex the log index of the first entry
     * @param term the term of all entries
     */
    public record Run(long firstSequence, int count, long firstIndex, long term) {
        public long lastSequence() {
            return firstSequence + count - 1;
        }

        /** Returns the part of this run between two sequence numbers, inclusive. */
        Run slice(long from, long to) {
            long first = Math.max(from, firstSequence);
            long last = Math.min(to, lastSequence());
            return new Run(first, (int) (last - first + 1), firstIndex + (first - firstSequence), term);
        }
    }

    Session(long id, @Nullable MemberId owner, long ttlMs, long index, long timeMs) {
        this(id, owner, ttlMs, index, 0, index, timeMs, List.of());
    }

    /** Restores a session from a snapshot. */
    public Session(
            long id,
            @Nullable MemberId owner,
            long ttlMs,
            long openedIndex,
            long lastSequence,
            long lastIndex,
            long lastTimeMs,
            List<Run> runs) {
        this.id = id;
        this.owner = owner;
        this.ttlMs = ttlMs;
        this.openedIndex = openedIndex;
        this.lastSequence = lastSequence;
        this.lastIndex = lastIndex;
        this.lastTimeMs = lastTimeMs;
        runs.forEach(run -> recentRuns.add(run.firstSequence(), run.count(), run.firstIndex(), run.term()));
    }

    public List<Run> runs() {
        return recentRuns.toList();
    }

    public Session copy() {
        return new Session(id, owner, ttlMs, openedIndex, lastSequence, lastIndex, lastTimeMs, runs());
    }

    public long id() {
        return id;
    }

    /** The member whose local callers use this session; null for a client's session. */
    public @Nullable MemberId owner() {
        return owner;
    }

    public long ttlMs() {
        return ttlMs;
    }

    public long openedIndex() {
        return openedIndex;
    }

    public long lastSequence() {
        return lastSequence;
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long lastTimeMs() {
        return lastTimeMs;
    }

    /** The replicated time at which the session expires unless it gets another entry first. */
    long expiresMs() {
        return owner != null ? Long.MAX_VALUE : lastTimeMs + ttlMs;
    }

    /** Returns whether the session's latest entry is a renewal. */
    boolean isRenewed() {
        return lastIndex > recentRuns.lastIndexOr(openedIndex);
    }

    /** Renews the session with an entry at this index. */
    public void renew(long index, long timeMs) {
        lastIndex = index;
        lastTimeMs = timeMs;
    }

    /** Records appended entries. {@code run.firstSequence} must be {@link #lastSequence} plus one. */
    public void append(Run run, long timeMs) {
        append(run.firstSequence(), run.count(), run.firstIndex(), run.term(), timeMs);
    }

    /**
     * Like {@link #append(Run, long)}, without allocating a run. The resulting state does not depend on how the entries
     * were batched.
     */
    void append(long firstSequence, int count, long firstIndex, long term, long timeMs) {
        if (firstSequence != lastSequence + 1) {
            throw new IllegalStateException(String.format(
                    Locale.ROOT,
                    "Session %x has sequence number %d at index %d after %d: the log breaks the"
                            + " rule that a session's numbers follow one another.",
                    id,
                    firstSequence,
                    firstIndex,
                    lastSequence));
        }
        lastSequence = firstSequence + count - 1;
        renew(firstIndex + count - 1, timeMs);
        recentRuns.append(firstSequence, count, firstIndex, term);
    }

    /** Returns the remembered log positions of these sequence numbers, in order. */
    public Iterable<Run> find(long fromSequence, long toSequence) {
        ArrayDeque<Run> found = new ArrayDeque<>();
        for (Run run : runs()) {
            if (run.lastSequence() >= fromSequence && run.firstSequence() <= toSequence) {
                found.add(run.slice(fromSequence, toSequence));
            }
        }
        return found;
    }
}
