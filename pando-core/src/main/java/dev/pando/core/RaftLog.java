package dev.pando.core;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The core's view of its log: the term of every entry, a cache of the newest entries, and the durable and commit
 * indexes. The runtime stores the entries on disk as this class requests.
 */
final class RaftLog extends ByValue {
    /** Entries that all followers have get 1/32 of the cache: a new leader may have to resend some of them. */
    private static final int ACKNOWLEDGED_SHARE = 32;

    private final CoreOptions options;
    private final TermRuns terms;
    private final EntryCache cache;
    private final ConfigurationHistory configurations;

    /**
     * Truncations that may not have reached the disk yet, possibly preceded by a snapshot install. In term order. Empty
     * except briefly after a leader change or a snapshot install.
     */
    private final List<Truncation> truncations = new ArrayList<>();

    /**
     * The durable index of the current log; at most requestedIndex. Decreases only on truncation or snapshot install.
     */
    private long durableIndex;

    /** The last index requested in a {@link Ready.Persist}. Decreases only on truncation. */
    private long requestedIndex;

    /** The snapshot that replaces the log in the next {@link Ready.Persist}, or null. */
    private @Nullable SnapshotPoint restart;

    /** The index from which the next {@link Ready.Persist} truncates, or 0. */
    private long truncateFrom;

    /** The commit index. Never decreases; stored on disk as a hint. */
    private long commitIndex;

    /** The commit index last reported in a {@link Ready}. Never decreases. */
    private long reportedIndex;

    /** The replicated time of the last entry. */
    private long lastTimeMs;

    /**
     * A truncation: the entries after {@code kept} were replaced in {@code term}. There is at most one per term.
     * Replacing the log with a snapshot ({@link #restart}) counts as a truncation that keeps nothing.
     *
     * @param next where the log continues; once the current log is written up to here, the truncation is on disk too
     * @param covered the index that becomes durable with the truncation itself: the snapshot's, for a restart
     */
    private record Truncation(long term, long kept, long next, long covered) {}

    RaftLog(CoreOptions options, StoredLog stored) {
        this.options = options;
        terms = new TermRuns(stored.baseIndex(), stored.baseTerm(), stored.runs(), stored.lastIndex());
        cache = new EntryCache(stored.lastIndex() + 1);
        configurations = new ConfigurationHistory(
                stored.configurations(), stored.snapshot().removed());
        durableIndex = stored.lastIndex();
        requestedIndex = stored.lastIndex();
        commitIndex = stored.commitIndex();
        reportedIndex = stored.commitIndex();
        lastTimeMs = stored.lastTimeMs();
        if (commitIndex > stored.lastIndex() || configurations.current().index() > stored.lastIndex()) {
            throw new InvariantViolation("Committed entries are missing from the stored log: it ends at "
                    + stored.lastIndex() + ", was committed up to " + commitIndex
                    + ", and its last configuration is at "
                    + configurations.current().index() + ".");
        }
        check(stored);
        configurations.commit(commitIndex);
    }

    /** Checks that the snapshot covers the compacted prefix and that the log continues from the snapshot. */
    private void check(StoredLog stored) {
        SnapshotPoint snapshot = stored.snapshot();
        if (snapshot.index() < stored.baseIndex() || snapshot.index() > commitIndex) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "The log begins after index %d and is committed up to %d, but the snapshot is at index %d.",
                    stored.baseIndex(),
                    commitIndex,
                    snapshot.index()));
        }
        if (!matches(snapshot.index(), snapshot.term())) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "The snapshot ends at index %d with term %d, but the log has term %d there.",
                    snapshot.index(),
                    snapshot.term(),
                    termAt(snapshot.index())));
        }
        ConfigurationAt atSnapshot = configurations.committed(snapshot.index());
        if (snapshot.index() > 0 && !atSnapshot.equals(snapshot.configuration())) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "The snapshot at index %d has %s, but the log has %s there.",
                    snapshot.index(),
                    snapshot.configuration(),
                    atSnapshot));
        }
    }

    private RaftLog(RaftLog other) {
        options = other.options;
        terms = other.terms.copy();
        cache = other.cache.copy();
        configurations = other.configurations.copy();
        truncations.addAll(other.truncations);
        durableIndex = other.durableIndex;
        requestedIndex = other.requestedIndex;
        restart = other.restart;
        truncateFrom = other.truncateFrom;
        commitIndex = other.commitIndex;
        reportedIndex = other.reportedIndex;
        lastTimeMs = other.lastTimeMs;
    }

    RaftLog copy() {
        return new RaftLog(this);
    }

    /** Returns the index before the first entry, or 0 if nothing was compacted. */
    long baseIndex() {
        return terms.baseIndex();
    }

    long lastIndex() {
        return terms.lastIndex();
    }

    long lastTerm() {
        return terms.lastTerm();
    }

    long termAt(long index) {
        return terms.termAt(index);
    }

    /**
     * Returns whether the entry at {@code index} exists with this term, and so is the same entry by log matching
     * (§3.5). Indexes before the base always match.
     */
    boolean matches(long index, long term) {
        return terms.matches(index, term);
    }

    /**
     * Returns whether a log that has an entry with this index and term must differ from the entries committed here.
     * Terms never decrease along a log, so this also judges a compacted index, and one beyond the commit index.
     */
    boolean contradictsCommitted(long index, long term) {
        if (index > commitIndex) {
            return term < termAt(commitIndex);
        }
        return index < baseIndex() ? term > termAt(baseIndex()) : term != termAt(index);
    }

    /** See {@link TermRuns#lastIndexWithin}. */
    long lastIndexWithin(long index, long term) {
        return terms.lastIndexWithin(index, term);
    }

    long durableIndex() {
        return durableIndex;
    }

    long commitIndex() {
        return commitIndex;
    }

    long lastTimeMs() {
        return lastTimeMs;
    }

    ConfigurationAt configuration() {
        return configurations.current();
    }

    ConfigurationAt committedConfiguration() {
        return configurations.committed(commitIndex);
    }

    /** Returns the servers of all configurations that may be in effect, each with its latest address. */
    List<Server> servers() {
        return configurations.servers();
    }

    boolean mayVote(MemberId id) {
        return configurations.mayVote(id);
    }

    /** Returns whether a committed configuration has removed the server. */
    boolean wasRemoved(MemberId id) {
        return configurations.wasRemoved(id);
    }

    /** Returns the bytes of the uncommitted records that are in memory. */
    long uncommittedBytes() {
        return cache.bytesAfter(commitIndex);
    }

    boolean isInMemory(long index) {
        return cache.contains(index);
    }

    /** Returns whether the entries from {@code from} on are cached, or would fit at the current mean entry size. */
    boolean wouldFitInMemory(long from) {
        return from >= cache.firstIndex() || (lastIndex() + 1 - from) * cache.meanBytes() <= options.cacheBytes();
    }

    /** Returns cached entries starting at {@code from}: as many as fit in {@code maxBytes}, but at least one. */
    List<LogEntry> slice(long from, int maxBytes) {
        return cache.slice(from, cache.lastWithin(from, maxBytes));
    }

    /** Returns whether a log with this last entry is at least as up to date as this one (§3.6.1; paper §5.4.1). */
    boolean isUpToDate(long otherLastIndex, long otherLastTerm) {
        return otherLastTerm > lastTerm() || (otherLastTerm == lastTerm() && otherLastIndex >= lastIndex());
    }

    void append(List<LogEntry> entries) {
        for (EntryRun run : Entries.runsOf(entries)) {
            LogEntry entry = run.first();
            cache.append(run);
            terms.append(entry.term(), run.size());
            lastTimeMs = entry.timeMs();
            if (entry.kind() == EntryKind.CONFIG) {
                configurations.append(new ConfigurationAt(entry.index(), decodeConfiguration(entry)));
            }
        }
    }

    private static Configuration decodeConfiguration(LogEntry entry) {
        try {
            return Configuration.decode(entry.payload());
        } catch (IllegalArgumentException e) {
            throw new InvariantViolation("The configuration in " + entry + " can't be read: " + e.getMessage(), e);
        }
    }

    /**
     * Removes the entries from {@code from} on, because the leader's entry at that index conflicts.
     *
     * @param term the leader's term
     */
    void truncate(long from, long term) {
        if (from <= commitIndex) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "The leader of term %d conflicts with this log at index %d, but the commit index is %d.",
                    term,
                    from,
                    commitIndex));
        }
        if (from <= requestedIndex) {
            truncateFrom = truncateFrom == 0 ? from : Math.min(truncateFrom, from);
            requestedIndex = from - 1;
        }
        truncations.add(new Truncation(term, from - 1, from, 0));
        durableIndex = Math.min(durableIndex, from - 1);
        terms.truncate(from);
        cache.truncate(from);
        configurations.truncate(from);
    }

    /**
     * Records a completed write. Entries may have been truncated and replaced since, even by identical ones, so nothing
     * beyond a truncation counts as durable until that truncation is known to be on disk.
     *
     * @param hardTerm the durable term
     */
    void persisted(long hardTerm, long index, long term) {
        boolean isInCurrentLog = matches(index, term);
        long reached = isInCurrentLog ? Math.min(index, requestedIndex) : 0;
        for (Iterator<Truncation> rest = truncations.iterator(); rest.hasNext(); ) {
            Truncation truncation = rest.next();
            if (truncation.term < hardTerm
                    || (truncation.term == hardTerm && isInCurrentLog && index >= truncation.next)) {
                reached = Math.max(reached, truncation.covered);
                rest.remove();
            }
        }
        for (Truncation truncation : truncations) {
            reached = Math.min(reached, truncation.kept);
        }
        durableIndex = Math.max(durableIndex, reached);
    }

    /**
     * Moves the base to {@code index}, which a durable snapshot covers. Ignores a stale notice about a log that has
     * since been replaced.
     */
    void compact(long index) {
        if (index <= baseIndex()) {
            return;
        }
        if (index > Math.min(commitIndex, requestedIndex)) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "The log was compacted up to %d, but is only committed up to %d and written up to %d.",
                    index,
                    commitIndex,
                    requestedIndex));
        }
        terms.compact(index);
        cache.compact(index);
        if (truncations.stream().allMatch(truncation -> index <= truncation.kept)) {
            durableIndex = Math.max(durableIndex, index);
        }
    }

    /**
     * Replaces the whole log with a snapshot. Nothing counts as durable until the replacement is.
     *
     * @param term the current term
     */
    void restart(SnapshotPoint point, long term) {
        if (point.index() <= commitIndex || point.term() > term) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "Cannot install a snapshot at index %d of term %d: the commit index is %d and the term %d.",
                    point.index(),
                    point.term(),
                    commitIndex,
                    term));
        }
        restart = point;
        truncateFrom = 0;
        truncations.clear(); // they reach the disk before the restart
        truncations.add(new Truncation(term, 0, point.index(), point.index()));
        durableIndex = 0;
        requestedIndex = point.index();
        commitIndex = point.index();
        reportedIndex = point.index();
        lastTimeMs = point.timeMs();
        terms.restart(point.index(), point.term());
        cache.restart(point.index() + 1);
        configurations.restart(point);
    }

    void commitTo(long index) {
        if (index < commitIndex || index > lastIndex()) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "The commit index can't go from %d to %d in a log that ends at %d.",
                    commitIndex,
                    index,
                    lastIndex()));
        }
        commitIndex = index;
        configurations.commit(index);
    }

    boolean hasOutput() {
        return restart != null || requestedIndex < lastIndex() || truncateFrom != 0 || reportedIndex < commitIndex;
    }

    /** Returns what must be persisted since the last call, including a changed hard state, or null if nothing. */
    Ready.@Nullable Persist takePersist(@Nullable HardState changed) {
        if (changed == null && restart == null && truncateFrom == 0 && requestedIndex == lastIndex()) {
            return null;
        }
        // The commit hint covers only entries before this batch, so a torn write cannot lose an entry it covers.
        long hint = Math.min(commitIndex, requestedIndex);
        Ready.Persist persist =
                new Ready.Persist(changed, restart, truncateFrom, cache.slice(requestedIndex + 1, lastIndex()), hint);
        restart = null;
        truncateFrom = 0;
        requestedIndex = lastIndex();
        return persist;
    }

    /** Returns the entries committed since the last call, as far as they are in memory. */
    List<LogEntry> takeCommitted() {
        List<LogEntry> committed =
                cache.slice(Math.max(reportedIndex + 1, cache.firstIndex()), Math.max(commitIndex, reportedIndex));
        reportedIndex = commitIndex;
        return committed;
    }

    /**
     * Evicts entries that are durable and were reported as committed. Entries that no follower is known to need are
     * evicted early, because keeping them only makes the garbage collector copy them.
     *
     * @param acknowledgedIndex the index that all responsive followers have reached
     */
    void evict(long acknowledgedIndex) {
        evict(acknowledgedIndex, options.cacheBytes() / ACKNOWLEDGED_SHARE, options.cacheBytes());
    }

    void evict(long acknowledgedIndex, long maxAcknowledgedBytes, long maxBytes) {
        long stored = Math.min(durableIndex, reportedIndex);
        cache.evict(Math.min(stored, acknowledgedIndex), maxAcknowledgedBytes);
        cache.evict(stored, maxBytes);
    }

    void dropCache() {
        evict(0, 0, 0);
        cache.trim();
    }

    long cachedBytes() {
        return cache.bytes();
    }

    @Override
    @Nullable Object[] values() {
        return new @Nullable Object[] {
            terms,
            cache,
            configurations,
            truncations,
            durableIndex,
            requestedIndex,
            restart,
            truncateFrom,
            commitIndex,
            reportedIndex,
            lastTimeMs
        };
    }
}
