package dev.pando.core;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The I/O and other work that the caller of {@link RaftCore} (the runtime) must do after one or more events.
 *
 * @param persist what to make durable, in request order; null if nothing
 * @param messages messages to send immediately
 * @param messagesAfterPersist messages to send once this {@code persist} and all earlier ones are durable: votes, and
 *     any message of a term that is not yet durable
 * @param commitIndex the commit index; never decreases
 * @param committed the newly committed entries that are in memory: empty, or contiguous up to {@code commitIndex}, but
 *     possibly starting later than the previous commit index plus one
 * @param loads entries to read from disk for followers that are far behind
 * @param fetches the snapshot that this member needs, if any
 * @param outcomes results of requests
 */
public record Ready(
        @Nullable Persist persist,
        List<Message> messages,
        List<Message> messagesAfterPersist,
        long commitIndex,
        List<LogEntry> committed,
        List<Load> loads,
        List<Fetch> fetches,
        List<Outcome> outcomes) {

    /**
     * State to make durable, in this order: term and vote, the snapshot that replaces the log ({@code restart}), the
     * truncation, the entries. The truncation and the entries share one fsync.
     *
     * @param hardState the term and vote, or null if unchanged
     * @param restart a fetched snapshot that replaces the whole log, which then continues after it; null for none
     * @param truncateFrom the index from which existing entries are removed first; 0 for none
     * @param entries contiguous entries to append
     * @param commitIndex an index known to be committed, stored as a hint for the next start
     */
    public record Persist(
            @Nullable HardState hardState,
            @Nullable SnapshotPoint restart,
            long truncateFrom,
            List<LogEntry> entries,
            long commitIndex) {

        /** Creates a request that installs no snapshot. */
        public Persist(@Nullable HardState hardState, long truncateFrom, List<LogEntry> entries, long commitIndex) {
            this(hardState, null, truncateFrom, entries, commitIndex);
        }
    }

    /**
     * Asks the runtime to read entries from disk and then step {@link Event.Loaded}.
     *
     * @param follower the follower that needs them
     * @param fromIndex the first index to read
     * @param maxBytes the most record bytes to read; a larger first entry is still read
     */
    public record Load(MemberId follower, long fromIndex, int maxBytes) {}

    /**
     * Asks the runtime to fetch a snapshot into a durable but not yet installed file and then step
     * {@link Event.SnapshotFetched}. Repeated while the snapshot is needed; a fetch in progress continues.
     *
     * @param minIndex the lowest index that the snapshot must cover
     * @param source a member that may have such a snapshot; if it does not, the leader does
     */
    public record Fetch(long minIndex, MemberId source) {}
}
