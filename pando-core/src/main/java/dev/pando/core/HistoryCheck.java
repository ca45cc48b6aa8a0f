package dev.pando.core;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.message.Message.AppendRequest;
import org.jspecify.annotations.Nullable;

/**
 * Compares what other members send with the entries that this member has committed. If the disks of a majority are
 * restored from older copies, that majority commits a second history, which Raft assumes to be impossible (§3.6.3).
 *
 * <p>Only two committed entries that contradict each other prove a second history. An uncommitted entry proves nothing,
 * because a deposed leader may send one in any term: a snapshot does not tell in which term its entries were committed.
 * A request with such an entry is dropped. Its sender either loses its quorum, or commits the entry and sends the proof.
 */
final class HistoryCheck {
    private final MemberState state;

    HistoryCheck(MemberState state) {
        this.state = state;
    }

    /** Records any conflict that the request shows, and returns whether the request may be handled as usual. */
    boolean admit(AppendRequest request) {
        HistoryConflict conflict = findConflict(request);
        if (conflict == null) {
            return true;
        }
        boolean isStale = request.term() < state.term();
        if (isStale && (!conflict.isProven() || state.leader() != null)) {
            return true; // the usual rejection deposes the sender
        }
        if (!state.log.wasRemoved(request.from())) { // old disks of former members must not stop a current one
            state.conflict = conflict;
        }
        return false;
    }

    /** Records any conflict with a fetched snapshot, and returns whether the snapshot may be used. */
    boolean admit(SnapshotPoint point) {
        if (!state.log.contradictsCommitted(point.index(), point.term())) {
            return true;
        }
        state.conflict = conflictAt(point.index(), point.term(), point.index());
        return false;
    }

    private @Nullable HistoryConflict findConflict(AppendRequest request) {
        RaftLog log = state.log;
        if (log.contradictsCommitted(request.previousIndex(), request.previousTerm())) {
            return conflictAt(request.previousIndex(), request.previousTerm(), request.commitIndex());
        }
        if (request.previousIndex() >= log.commitIndex()) {
            return null; // the usual case: all entries follow the committed ones
        }
        for (LogEntry entry : request.entries()) {
            if (log.contradictsCommitted(entry.index(), entry.term())) {
                return conflictAt(entry.index(), entry.term(), request.commitIndex());
            }
        }
        return null;
    }

    private HistoryConflict conflictAt(long index, long term, long otherCommitIndex) {
        long differing = Math.min(index, state.log.commitIndex());
        return new HistoryConflict(differing, term, differing <= otherCommitIndex);
    }
}
