package dev.pando.runtime.archive;

import dev.pando.AccessStatus;
import dev.pando.ClosedException;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.archive.ArchivedLog;
import dev.pando.archive.ArchiverThreads;
import dev.pando.archive.EntryDates;
import dev.pando.archive.Piece;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.call.PendingCalls;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.snapshot.BackupRetention;
import dev.pando.runtime.snapshot.ExportServer;
import dev.pando.status.PeerReport;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far a member's log is archived, keeps the rest from being compacted, and decides whether this member
 * uploads. A follower learns the progress from its leader's reports, so that it can take over without a gap. Runs on
 * the node's event loop, unless a method says otherwise.
 */
public final class ArchiveProgress implements ArchivedLog {
    /** A follower uploads once it has had no leader that archives for this many election timeouts. */
    private static final int TAKEOVER_TIMEOUTS = 5;

    private final NodeContext node;
    private final NodeResources resources;
    private final NodeMonitor monitor;
    private final StatusPoller poller;
    private final ExportServer exports;
    private final BackupRetention retention;
    private final Doubts doubts;
    private final EntryDates dates = new EntryDates();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final PendingCalls untilStop = PendingCalls.until(stopped);

    /** The last entry that this run has applied; 0 before the first. */
    private long appliedIndex;

    private long appliedTimeMs;
    private long appliedNanos;

    /** The last entry that is known to be archived; 0 if none is. */
    private long archivedIndex;

    private long archivedTimeMs;

    /** When the first entry after {@link #archivedIndex} was applied. Valid only if there is one. */
    private long behindSinceNanos;

    /** When the latest base was finished. A long upload leaves a lag, which is no sign of a failure. */
    private long baseNanos;

    /** See {@link State#suspectIndex}. */
    private long suspectIndex;

    /** The index of the latest request to skip an entry or postpone a deadline; 0 if there is none. */
    private long skipIndex;

    private long leaderReportedNanos;
    private Duty duty = Duty.NONE;
    private boolean isFailing;

    private volatile boolean isClosing;
    private volatile @Nullable ArchiverThreads threads;

    /** Tells whether a snapshot may have a state that the cluster will give up. */
    public interface Doubts {
        /** Returns whether any member's results are in dispute, or this member is about to replace its state. */
        boolean areRaised();

        /** Returns whether the state machines have processed an index. */
        boolean hasProcessed(long index);
    }

    public ArchiveProgress(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            StatusPoller poller,
            ExportServer exports,
            BackupRetention retention,
            Doubts doubts) {
        this.doubts = doubts;
        this.node = node;
        this.resources = resources;
        this.monitor = monitor;
        this.poller = poller;
        this.exports = exports;
        this.retention = retention;
        baseNanos = node.loop().nanoTime();
        leaderReportedNanos = baseNanos;
        behindSinceNanos = baseNanos;
        publish();
    }

    /** A witness may lack the leader's snapshot, and leads only briefly. */
    public static boolean isNeeded(NodeOptions options) {
        return options.archive() != null && !options.isWitness();
    }

    /** Runs these threads until the member stops. Called by any thread. */
    public void attach(ArchiverThreads started) {
        threads = started;
        CompletableFuture<?> _ = stopped.thenRun(started::stop);
    }

    /** Uploads the last entries of a member that is closing. Blocks the caller, which must not be the node's loop. */
    public void finish() {
        isClosing = true;
        ArchiverThreads attached = threads;
        if (attached != null) {
            attached.finish();
        }
    }

    public void applied(List<LogEntry> entries) {
        long nowMs = resources.environment().wallClockMs(node.loop());
        for (EntryRun run : Entries.runsOf(entries)) {
            LogEntry first = run.first();
            dates.onApplied(first.index(), first.term(), first.timeMs(), nowMs, howSeen(first.term()));
            if (first.machine() == OperatorEntries.MACHINE && OperatorEntries.targetIndex(first.payloadBuffer()) != 0) {
                skipIndex = first.index() + run.size() - 1;
                suspectIndex = skipIndex;
            }
        }
        onApplied(entries.getLast().index(), entries.getLast().timeMs());
    }

    private EntryDates.Seen howSeen(long term) {
        if (term != node.term() || node.core().leader() == null) {
            return EntryDates.Seen.LATER;
        }
        return node.isLeader() ? EntryDates.Seen.AS_LEADER : EntryDates.Seen.AS_FOLLOWER;
    }

    private void onApplied(long index, long timeMs) {
        appliedNanos = node.loop().nanoTime();
        if (appliedIndex <= archivedIndex) {
            behindSinceNanos = appliedNanos;
        }
        appliedIndex = index;
        appliedTimeMs = timeMs;
    }

    /** A member that has started from its snapshot, or has received one, has applied no entry for it. */
    private void followSnapshot() {
        SnapshotStore.Snapshot snapshot = node.appliedIndex() > appliedIndex
                ? resources.store().snapshots().current()
                : null;
        if (snapshot == null || snapshot.point().index() != node.appliedIndex()) {
            return;
        }
        SnapshotPoint point = snapshot.point();
        long nowMs = resources.environment().wallClockMs(node.loop());
        dates.onApplied(point.index(), point.term(), point.timeMs(), nowMs, EntryDates.Seen.LATER);
        onApplied(point.index(), point.timeMs());
    }

    public void tick() {
        followSnapshot();
        if (doubts.areRaised()) {
            suspectIndex = appliedIndex;
        }
        suspectIndex = poller.recentReports()
                .mapToLong(report -> report.get(PeerReport.REPLACED_INDEX))
                .reduce(suspectIndex, Math::max);
        PeerReport leader = poller.ofLeader();
        boolean doesLeaderArchive = leader != null && leader.has(PeerReport.ARCHIVED_INDEX);
        if (doesLeaderArchive || node.isLeader()) {
            leaderReportedNanos = node.loop().nanoTime();
        }
        if (leader != null && !node.isLeader() && leader.get(PeerReport.ARCHIVED_INDEX) > 0) {
            advance(leader.get(PeerReport.ARCHIVED_INDEX), leader.get(PeerReport.ARCHIVED_TIME_MS));
        }
        Duty before = duty;
        duty = chooseDuty(doesLeaderArchive);
        ArchiverThreads attached = threads;
        if (duty != before && attached != null) {
            attached.wake();
        }
        publish();
        // With state machines, the disk's budget makes the member compact in time.
        if (node.config().options().machines().isEmpty() && isOverdue()) {
            retention.yieldDiskSpace(resources.diskBudget()::measureFreeSpace);
        }
    }

    private boolean isOverdue() {
        long intervalNanos = node.config().options().archiveInterval().toNanos();
        return isFailing || lagNanos() > 2 * intervalNanos;
    }

    private long lagNanos() {
        return appliedIndex > archivedIndex ? node.loop().nanoTime() - behindSinceNanos : 0;
    }

    private Duty chooseDuty(boolean doesLeaderArchive) {
        if (appliedIndex == 0) {
            return Duty.NONE;
        }
        if (node.isLeader()) {
            return node.hasAppliedOwnTerm() ? Duty.UPLOAD : Duty.NONE;
        }
        if (doesLeaderArchive) {
            return archivedIndex == 0 ? Duty.NONE : Duty.CHECK;
        }
        long waitedNanos = node.loop().nanoTime() - leaderReportedNanos;
        return waitedNanos > TAKEOVER_TIMEOUTS * node.config().electionTimeoutNanos() ? Duty.UPLOAD : Duty.NONE;
    }

    private void advance(long index, long timeMs) {
        archivedIndex = index;
        archivedTimeMs = timeMs;
        long archivedNanos = appliedNanos - TimeUnit.MILLISECONDS.toNanos(Math.max(0, appliedTimeMs - timeMs));
        if (archivedNanos - behindSinceNanos > 0) {
            behindSinceNanos = archivedNanos;
        }
    }

    private void publish() {
        long nowNanos = node.loop().nanoTime();
        long lagNanos = lagNanos();
        monitor.metrics().setArchive(new Vitals.Archive(archivedIndex, TimeUnit.NANOSECONDS.toMillis(lagNanos)));
        long stalledNanos = Math.min(lagNanos, nowNanos - baseNanos);
        // The archiver compares the last archived entry with the log, so that one stays too.
        retention.holdForArchive(Math.max(0, archivedIndex - 1), nowNanos - stalledNanos);
    }

    public void addTo(PeerReport.Builder report) {
        report.set(PeerReport.ARCHIVED_INDEX, archivedIndex);
        report.set(PeerReport.ARCHIVED_TIME_MS, archivedTimeMs);
    }

    public void close() {
        stopped.complete(null);
    }

    @Override
    public CompletableFuture<State> state() {
        CompletableFuture<State> state = new CompletableFuture<>();
        untilStop.add(state, () -> state.completeExceptionally(new ClosedException("The member has stopped.")));
        node.executeUnlessStopped(() -> state.complete(capture()));
        return state;
    }

    /** A member that closes does not rely on its leader, which may be closing too. */
    private State capture() {
        boolean isPolicyEnforced = resources.access().status().isEnforcing()
                || poller.peerAccess(true).values().stream().anyMatch(AccessStatus::isEnforcing);
        return new State(
                node.cluster(),
                isClosing && appliedIndex > 0 ? Duty.UPLOAD : duty,
                node.term(),
                appliedIndex,
                appliedTimeMs,
                node.isLeader() ? node.core().lastIndex() : Long.MAX_VALUE,
                archivedIndex,
                suspectIndex,
                doubts.areRaised() || !doubts.hasProcessed(skipIndex),
                isPolicyEnforced,
                node.loop().nanoTime());
    }

    @Override
    public EntryDates dates() {
        return dates;
    }

    @Override
    public Export export() {
        return new LocalExport(node, exports, untilStop);
    }

    @Override
    public void onArchived(Piece end) {
        node.executeUnlessStopped(() -> {
            if (end.isBase() && end.last().index() > archivedIndex) {
                baseNanos = node.loop().nanoTime();
            }
            advance(end.last().index(), end.last().timeMs());
            publish();
        });
    }

    @Override
    public void onOutcome(@Nullable Throwable failure) {
        node.executeUnlessStopped(() -> {
            if (failure == null) {
                onSuccess();
            } else {
                onFailure(failure);
            }
        });
    }

    private void onSuccess() {
        PeerReport leader = node.isLeader() ? null : poller.ofLeader();
        if (leader != null && !leader.has(PeerReport.ARCHIVED_INDEX)) {
            onFailure(new IOException("The leader has no archive, so this member uploads in its place, and the leader's"
                    + " status shows no lag. Give every member the option."));
            return;
        }
        if (isFailing) {
            node.log().info("The archive works again.");
        }
        isFailing = false;
        monitor.failures().clear(Status.Failure.Kind.ARCHIVE);
    }

    private void onFailure(Throwable failure) {
        String summary = "This member has a problem with the archive "
                + node.config().options().archive() + ".";
        String cause = failure.getClass() == IOException.class ? Failures.messageOf(failure) : failure.toString();
        if (!isFailing) {
            node.log().warn("{} Cause: {}", summary, cause);
        }
        isFailing = true;
        monitor.failures().report(Status.Failure.Kind.ARCHIVE, summary, cause);
    }
}
