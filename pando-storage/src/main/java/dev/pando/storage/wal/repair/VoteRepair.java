package dev.pando.storage.wal.repair;

import dev.pando.core.HardState;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LostVoteException;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.VoteFile;
import dev.pando.storage.wal.segment.LogDirectory;
import java.io.IOException;

/** Keeps the vote file consistent with a log under offline repair, and recreates it if it is lost. Not thread-safe. */
final class VoteRepair {
    private final LogDirectory directory;

    /**
     * This member's term; {@link LogRepair#UNKNOWN} if the term and vote are lost, in which case no leader qualifies.
     */
    private long term;

    VoteRepair(LogDirectory directory) {
        this.directory = directory;
    }

    long term() {
        return term;
    }

    /** Reads the term and scans the log. A vote file that is older than the log counts as lost. Changes nothing. */
    CorruptionMap loadAndScanLog() throws IOException {
        try (VoteFile vote = directory.openVote()) {
            CorruptionMap log = CorruptionMap.scan(directory, vote.log());
            // Entries acknowledged in a later term must not be replaced.
            for (CorruptionMap.Segment segment : log.segments()) {
                vote.checkNotBehindLog(
                        segment.result().index().end().term(), segment.result().voteVersion());
            }
            vote.checkNotBehindLog(log.snapshot().term(), 0);
            term = vote.state().term();
            return log;
        } catch (LostVoteException e) {
            term = LogRepair.UNKNOWN;
            return CorruptionMap.scan(directory, null);
        }
    }

    /**
     * Records in the vote file that the log is durable up to a position, so invalid data before it is corruption. This
     * must precede a partial repair, after which the rest could look like a torn write. Not needed if the vote file is
     * lost: all invalid data in the newest segment then counts as corruption.
     */
    void recordDurable(LogPosition durable) throws IOException {
        if (term != LogRepair.UNKNOWN) {
            try (VoteFile vote = directory.openVote()) {
                vote.renew(durable);
            }
        }
    }

    /** Raises the term, with no vote, because a log must not hold entries of a later term than its member's. */
    void raiseTerm(long newest) throws IOException {
        if (newest > term) {
            try (VoteFile vote = directory.openVote()) {
                vote.save(new HardState(newest, null), vote.log());
            }
        }
    }

    /** See {@link LogRepair#restoreVote}. */
    void restore(CorruptionMap log, long latest, MemberId self) throws IOException {
        LogEnd end = log.newest().result().index().end();
        long restored = Math.max(latest, Math.max(end.term(), log.snapshot().term()));
        long seen = log.segments().stream()
                .mapToLong(segment -> segment.result().voteVersion())
                .max()
                .orElse(0);
        LogPosition durable = new LogPosition(log.newest().header().sequence(), 0);
        VoteFile.Version version = new VoteFile.Version(seen + 1, new HardState(restored, self), durable);
        VoteFile.create(directory.disk(), directory.groupFolder(), directory.group(), version)
                .close();
        directory
                .notices()
                .info(
                        "{}: recreated the lost vote file. This member will grant no votes up to and including"
                                + " term {}.",
                        directory.groupFolder(),
                        restored);
        term = restored;
    }
}
