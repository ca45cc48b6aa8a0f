package dev.pando.storage.store;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the corrupt log of a member that is not running yet. Reports which entries are missing, serves the intact
 * entries to other members, and writes back the entries fetched from them. Afterwards the log can be opened.
 *
 * <p>Not thread-safe.
 */
public interface LogRepair extends AutoCloseable {

    /**
     * A range of entries to fetch from another member.
     *
     * @param firstIndex the first entry to request; the range may start with intact entries
     * @param lastIndex the last entry to request; {@link #UNKNOWN} if the original entries cannot be restored and must
     *     be replaced by a leader's (see {@link #replace})
     * @param lostFrom the first corrupt entry
     * @param endIndex the last index that this log had; {@link #UNKNOWN} if that is lost
     * @param mostBytes an upper bound on the record bytes that this log held from the corruption onwards
     */
    record Missing(long firstIndex, long lastIndex, long lostFrom, long endIndex, long mostBytes) {
        /** Returns whether the entries must come from a leader. */
        public boolean isForLeader() {
            return lastIndex == UNKNOWN;
        }

        /** Returns whether the range may be too large to write at once; see {@link LogRepair#replaceInPart}. */
        public boolean mayComeInParts() {
            return isForLeader() && endIndex == UNKNOWN;
        }
    }

    /** Marks an index or term that is not known. */
    long UNKNOWN = Long.MAX_VALUE;

    /**
     * Returns the next entries to fetch, or null if nothing is missing any more. May first repair what it can locally.
     */
    @Nullable Missing next() throws IOException;

    /**
     * Writes entries fetched from another member over the corrupt ones.
     *
     * @param termBefore the term of the entry before the first, in the other member's log; 0 if there is none
     * @param entries the whole range that {@link #next} returned
     * @return whether the response was useful; if not, that member's log differs and another member must be asked
     * @throws IOException if the write failed; no data is lost
     */
    boolean put(long termBefore, List<LogEntry> entries) throws IOException;

    /**
     * Replaces the missing entries, and everything after them, with another member's log. This is safe only if that
     * member is a leader in {@link #term} or later, and the entries reach the end of its log or as far as this log can
     * have reached. Such a log has every entry committed before its term, and every entry that this member acknowledged
     * to that leader (Leader Completeness, §3.6).
     *
     * @param firstIndex the index of the first entry; at or before the first index that {@link #next} returned
     * @param termBefore the term of the preceding entry in the other log; 0 if there is none
     * @param entries the other log's entries; empty if that log ends before {@code firstIndex}
     * @return whether the response was useful, as for {@link #put}; {@link #next} may then request an earlier range
     * @throws IOException if the write failed; no data is lost
     */
    boolean replace(long firstIndex, long termBefore, List<LogEntry> entries) throws IOException;

    /**
     * Like {@link #replace}, but with only the first part of the other log's entries. The end of this log remains
     * unknown, so it is still reported as missing.
     *
     * @throws IllegalStateException if the missing range {@linkplain Missing#mayComeInParts cannot be written in parts}
     */
    boolean replaceInPart(long firstIndex, long termBefore, List<LogEntry> entries) throws IOException;

    /** Returns a counter that grows whenever something is repaired, but not when only the requested range changes. */
    long progress();

    /**
     * Reports that the other members have compacted a missing entry, so it is committed and covered by a snapshot. If
     * this member's snapshot covers it too, the log will start after that snapshot.
     *
     * @return false if the local snapshot does not cover the entry; one must then be {@linkplain #receive received}
     */
    boolean isGone(long index);

    /** Starts or resumes receiving a snapshot from another member; see {@link SnapshotStore#receive}. */
    SnapshotStore.Transfer receive(SnapshotStore.Snapshot snapshot) throws IOException;

    /** Installs the completely received snapshot. Entries that it covers no longer count as missing. */
    void install(SnapshotPoint point) throws IOException;

    /**
     * Returns this member's latest term; it has acknowledged nothing in a later one. Returns {@link #UNKNOWN} if the
     * term and vote are lost.
     */
    long term();

    /**
     * Returns the configurations from the latest back to the first one known to be committed. Call only when no entries
     * are missing.
     */
    List<ConfigurationAt> configurations() throws IOException;

    /**
     * Recreates the lost term and vote, once nothing else is missing. The member is recorded as having voted for
     * itself, so it grants no vote in the restored term.
     *
     * @param latest the term in which the member may safely resume; the term of its last entry is used if higher
     * @param self this member's ID
     * @throws IOException if the write failed; no data is lost
     */
    void restoreVote(long latest, MemberId self) throws IOException;

    /**
     * Reads intact entries, to serve other members that are repairing their own logs.
     *
     * @param from the first index
     * @return consecutive entries from {@code from}, as far as they are readable; empty if the first is unreadable
     */
    List<LogEntry> read(long from, long to, int maxBytes) throws IOException;

    /**
     * Returns the term of a readable entry, of the entry just before a readable one, or of the entry before the log's
     * first. Returns 0 if there is no such entry.
     */
    long termAt(long index) throws IOException;

    /** Returns the servers named in the readable configurations, with their addresses, latest first. */
    List<Server> acquaintances() throws IOException;

    /** Returns the highest protocol level in the readable configurations. Reading the whole log requires that level. */
    int level() throws IOException;

    @Override
    void close() throws IOException;
}
