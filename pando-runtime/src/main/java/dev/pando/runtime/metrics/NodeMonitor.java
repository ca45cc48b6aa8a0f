package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import dev.pando.Status;
import dev.pando.core.RaftCore;
import dev.pando.core.Role;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Holds a node's metrics and records its {@link MemberEvent}s. Each event goes to the history that {@link Status}
 * shows, to subscribers, to the logger and to JDK Flight Recorder. Runs on the node's loop, except where a method says
 * otherwise.
 */
public final class NodeMonitor {
    private final NodeContext node;
    private final NodeMetrics metrics;
    private final EventHistory events;
    private final EventRecorder recorder;
    private final MemberLogger log;
    private final WriteLatencyTracker writeTimes;
    private final CommitLatencyTracker commitTimes;
    private final SlowDiskMonitor slowDisk;
    private final FullDiskMonitor fullDisk;
    private final OngoingFailures failures;

    /** The current term. Read by any thread that records an event. */
    private volatile long term;

    public NodeMonitor(NodeContext node, NodeResources resources) {
        this.node = node;
        this.metrics = new NodeMetrics(
                resources.loops().node,
                resources.store(),
                resources.environment().transport());
        this.events = new EventHistory(metrics::uptimeMs, resources.loops().notifier);
        this.recorder = resources.environment().isSilent()
                ? EventRecorder.NONE
                : EventRecorder.of(node.self().brief(), node.group());
        this.log = resources.log();
        this.writeTimes = new WriteLatencyTracker(resources.loops().writer, metrics.writes(), recorder);
        this.commitTimes = new CommitLatencyTracker(resources.loops().node, metrics.commits(), recorder);
        this.slowDisk = new SlowDiskMonitor(node, this);
        this.fullDisk = new FullDiskMonitor(node, this);
        this.failures = new OngoingFailures(node, detail -> publish(MemberEvent.Kind.FAILURE, null, detail));
    }

    /** Records an event that operators should see. */
    public void record(MemberEvent.Kind kind, @Nullable MemberId about, String detail) {
        record(kind, about, detail, null);
    }

    private void record(MemberEvent.Kind kind, @Nullable MemberId about, String detail, @Nullable Throwable cause) {
        log.logText(kind, level(kind), cause, detail);
        publish(kind, about, detail);
    }

    private void publish(MemberEvent.Kind kind, @Nullable MemberId about, String detail) {
        recorder.happened(events.add(kind, term, about, detail));
    }

    private static Level level(MemberEvent.Kind kind) {
        return switch (kind) {
            case ELECTION, LEADER, NO_LEADER, MEMBERSHIP, HEARD, SNAPSHOT_TAKEN, SNAPSHOT_RECEIVED, MENDED ->
                Level.INFO;
            case SILENT, SLOW_DISK, FULL_DISK, DAMAGED, UNAVAILABLE -> Level.WARN;
            case AVAILABLE -> Level.WARN; // a log that shows the start of an outage must show its end
            case FAILURE, DIVERGED -> Level.ERROR;
        };
    }

    public void failed(String detail, @Nullable Throwable cause) {
        record(MemberEvent.Kind.FAILURE, null, detail, cause);
    }

    /** Records a problem that lasts until an operator acts, but does not stop the member. */
    public void warn(String detail) {
        log.logText(MemberEvent.Kind.FAILURE, Level.WARN, null, detail);
        publish(MemberEvent.Kind.FAILURE, null, detail);
    }

    /**
     * Records a change of term or leader.
     *
     * @param former the previous leader; null if there was none
     */
    public void termChanged(@Nullable MemberId former) {
        RaftCore core = node.core();
        MemberId leader = core.leader();
        term = core.term();
        log.setTerm(term);
        commitTimes.clear();
        if (core.role() == Role.CANDIDATE) {
            metrics.campaigned();
            record(MemberEvent.Kind.ELECTION, node.self(), "This member started an election.");
        } else if (leader != null) {
            metrics.sawLeader();
            boolean isSelf = leader.equals(node.self());
            record(
                    MemberEvent.Kind.LEADER,
                    leader,
                    isSelf ? "This member is the leader." : "Member " + leader.brief() + " is the leader.");
        } else if (former != null) {
            record(MemberEvent.Kind.NO_LEADER, former, "Member " + former.brief() + " is no longer the leader.");
        }
    }

    public void rosterChanged(Configuration former, Configuration now) {
        if (!former.equals(now)) {
            record(MemberEvent.Kind.MEMBERSHIP, null, RosterDiff.describe(former, now));
        }
    }

    /** Records which members became unresponsive to this leader, and which respond again. */
    public void membersChanged(List<Status.MemberStatus> former, List<Status.MemberStatus> now) {
        if (!node.isLeader()) {
            return;
        }
        for (Status.MemberStatus member : now) {
            boolean isUnresponsive = MemberState.UNREACHABLE.matches(member.state());
            boolean wasUnresponsive = former.stream()
                    .anyMatch(then -> then.id().equals(member.id()) && MemberState.UNREACHABLE.matches(then.state()));
            if (isUnresponsive != wasUnresponsive) {
                String who = "Member " + member.id().brief() + " at " + member.address();
                record(
                        isUnresponsive ? MemberEvent.Kind.SILENT : MemberEvent.Kind.HEARD,
                        member.id(),
                        who + (isUnresponsive ? " is not responding." : " is responding again."));
            }
        }
    }

    public void tookSnapshot(SnapshotStore.Snapshot snapshot, long bytes) {
        metrics.tookSnapshot();
        record(
                MemberEvent.Kind.SNAPSHOT_TAKEN,
                null,
                "Took a snapshot up to entry " + snapshot.point().index() + ": " + bytes + " bytes.");
    }

    public void receivedSnapshot(MemberId from, SnapshotPoint point) {
        metrics.receivedSnapshot();
        failures.clear(Status.Failure.Kind.SNAPSHOT);
        record(
                MemberEvent.Kind.SNAPSHOT_RECEIVED,
                from,
                "Received a snapshot up to entry " + point.index() + " from " + from.brief() + ".");
    }

    /** Records that corrupt data was repaired or replaced. */
    public void repaired(String detail) {
        metrics.repaired();
        record(MemberEvent.Kind.MENDED, null, detail);
    }

    /**
     * @param writingNanos how long the current write has waited for the disk or for disk space; 0 if none is waiting
     * @param diskFull the failure of the write that needs space; null if the disk is not full
     */
    public void tick(long writingNanos, @Nullable StorageFullException diskFull) {
        slowDisk.tick(diskFull == null ? writingNanos : 0);
        fullDisk.tick(diskFull);
    }

    /** Read by any thread. */
    public NodeMetrics metrics() {
        return metrics;
    }

    /** Read by any thread. */
    public EventHistory events() {
        return events;
    }

    /** Used by any thread. */
    public OngoingFailures failures() {
        return failures;
    }

    public WriteLatencyTracker writeTimes() {
        return writeTimes;
    }

    public CommitLatencyTracker commitTimes() {
        return commitTimes;
    }
}
