package dev.pando.runtime.archive;

import dev.pando.AccessStatus;
import dev.pando.ClosedException;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.archive.ArchivedLog;
import dev.pando.archive.ArchiverThreads;
import dev.pando.archive.EntryDates;
import dev.pando.archive.Piece;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.call.PendingCalls;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.snapshot.BackupRetention;
import dev.pando.runtime.snapshot.ExportServer;
import dev.pando.status.PeerReport;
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

    private long leaderReportedNanos;
    private Duty duty = Duty.NONE;
    private boolean isFailing;

    private volatile boolean isClosing;
    private volatile @Nullable ArchiverThreads threads;

    public ArchiveProgress(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            StatusPoller poller,
            ExportServer exports,
            BackupRetention retention) {
        this.node = node;
        this.resources = resources;
        this.monitor = monitor;
        this.poller = poller;
        this.exports = exports;
        this.retention = retention;
        baseNanos = node.loop().nanoTime();
        leaderReportedNanos = baseNanos;
        behindSinceNanos = baseNanos;
        retention.holdForArchive(0, baseNanos);
    }

    /** A witness may lack the leader's snapshot, and leads only briefly. */
    public static boolean isNeeded(NodeOptions options) {
        return options.archive() != null && !options.isWitness();
    }

    /** Runs these threads until the member stops. Called by any thread. */
    public void attach(ArchiverThreads started) {
        threads = started;
        CompletableFuture<?> unused = stopped.thenRun(started::stop);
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
            dates.onApplied(run.first(), nowMs, node.isLeader() && run.first().term() == node.term());
        }
        appliedNanos = node.loop().nanoTime();
        if (appliedIndex <= archivedIndex) {
            behindSinceNanos = appliedNanos;
        }
        appliedIndex = entries.getLast().index();
        appliedTimeMs = entries.getLast().timeMs();
    }

    public void tick() {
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
        if (node.config().options().machines().isEmpty()) { // otherwise the disk's budget makes the member compact
            retention.yieldDiskSpace(resources.diskBudget()::measureFreeSpace);
        }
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
        long lagNanos = appliedIndex > archivedIndex ? nowNanos - behindSinceNanos : 0;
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
            if (end.kind() == Piece.Kind.BASE && end.last().index() > archivedIndex) {
                baseNanos = node.loop().nanoTime();
            }
            advance(end.last().index(), end.last().timeMs());
            publish();
        });
    }

    @Override
    public void onOutcome(@Nullable Exception failure) {
        node.executeUnlessStopped(() -> {
            if (failure == null) {
                onSuccess();
            } else {
                onFailure(failure);
            }
        });
    }

    private void onSuccess() {
        if (isFailing) {
            node.log().info("The archive works again.");
        }
        isFailing = false;
        monitor.failures().clear(Status.Failure.Kind.ARCHIVE);
    }

    private void onFailure(Exception failure) {
        String summary = "This member cannot update the archive "
                + node.config().options().archive() + ".";
        String cause = failure.getClass() == IOException.class ? Failures.messageOf(failure) : failure.toString();
        if (!isFailing) {
            node.log().warn("{} Cause: {}", summary, cause);
        }
        isFailing = true;
        monitor.failures().report(Status.Failure.Kind.ARCHIVE, summary, cause);
    }
}
