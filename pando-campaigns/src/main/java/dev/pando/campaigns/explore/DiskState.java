package dev.pando.campaigns.explore;

import dev.pando.core.HardState;
import dev.pando.core.Ready.Persist;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.TermRun;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.testkit.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * The durable state of one member.
 *
 * @param log the log's id in {@link Logs}; includes the compacted prefix, which only property checks see
 * @param commitIndex the stored commit index hint
 * @param base the index up to which the log is compacted, which is exactly what the snapshot covers
 */
record DiskState(HardState hardState, int log, long commitIndex, int base) {

    /** Creates a disk with an uncompacted log. */
    DiskState(HardState hardState, int log, long commitIndex) {
        this(hardState, log, commitIndex, 0);
    }

    DiskState write(Logs logs, Write write, Persist persist) {
        return withHardState(persist)
                .withEntries(logs, write, persist, persist.entries().size());
    }

    /** Compacts the log up to a committed index. */
    DiskState compacted(int index) {
        return new DiskState(hardState, log, Math.max(commitIndex, index), index);
    }

    /** Writes the term and vote, which come first and have their own fsync. */
    DiskState withHardState(Persist persist) {
        HardState next = persist.hardState();
        if (next == null) {
            return this;
        }
        MemberId vote = hardState.vote();
        boolean isForward = next.term() > hardState.term()
                || (next.term() == hardState.term() && (vote == null || vote.equals(next.vote())));
        if (!isForward) {
            throw new Violation(
                    "TermAndVoteNeverGoBack", "The term and vote go back from " + hardState + " to " + next + ".");
        }
        return new DiskState(next, log, commitIndex, base);
    }

    /** Applies the log restart and truncation, then appends the first {@code count} entries. */
    DiskState withEntries(Logs logs, Write write, Persist persist, int count) {
        boolean isRestart = persist.restart() != null;
        int before = isRestart ? write.covered() : log;
        int kept = persist.truncateFrom() == 0 ? before : logs.prefix(before, persist.truncateFrom() - 1);
        List<LogEntry> entries = persist.entries().subList(0, count);
        if (!entries.isEmpty() && entries.get(0).index() != logs.length(kept) + 1L) {
            throw new Violation(
                    "LogWithoutGaps",
                    "The next index is " + (logs.length(kept) + 1) + ", but the appended entry is " + entries.get(0)
                            + ".");
        }
        return new DiskState(
                hardState,
                logs.append(kept, entries),
                Math.max(commitIndex, persist.commitIndex()),
                isRestart ? logs.length(before) : base);
    }

    /** Returns the log as the member reads it at startup. */
    StoredLog stored(Logs logs) {
        List<TermRun> runs = new ArrayList<>();
        List<ConfigurationAt> configurations = new ArrayList<>();
        long lastTimeMs = 0;
        SnapshotPoint snapshot = logs.point(logs.prefix(log, base));
        if (snapshot.configuration().index() > 0) {
            configurations.add(snapshot.configuration());
        }
        for (LogEntry entry : logs.entries(log)) {
            lastTimeMs = entry.timeMs();
            if (entry.index() <= base) {
                continue;
            }
            if (runs.isEmpty() || runs.get(runs.size() - 1).term() != entry.term()) {
                runs.add(new TermRun(entry.index(), entry.term()));
            }
            if (entry.kind() == EntryKind.CONFIG) {
                configurations.add(new ConfigurationAt(entry.index(), Configuration.decode(entry.payload())));
            }
        }
        return new StoredLog(
                snapshot, base, snapshot.term(), runs, logs.length(log), lastTimeMs, configurations, commitIndex);
    }
}
