package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import dev.pando.Status;
import dev.pando.core.RaftCore;
import dev.pando.core.Role;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageFullException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * A node seen from outside (D14): what it measures, what has happened, and where that is said: in its status, to those who watch,
 * in the log, and to the Flight Recorder. Owned by the node's loop, but for what its parts say of other threads.
 */
public final class NodeMonitor {
    /** The state that a leader reports for an unresponsive member. */
    public static final String UNREACHABLE = "unreachable";

    private final NodeContext node;
    private final NodeMetrics measurements;
    private final EventHistory chronicle;
    private final EventRecorder recorder;
    private final MemberLogger log;
    private final WriteLatencyTracker writeTimes;
    private final CommitLatencyTracker commitTimes;
    private final SlowDiskMonitor slowDisk;
    private final FullDiskMonitor fullDisk;

    /** Read by any thread that says something. */
    private volatile long term;

    public NodeMonitor(NodeContext node, NodeResources parts) {
        this.node = node;
        this.measurements =
                new NodeMetrics(parts.loop(), parts.store(), parts.environment().transport());
        this.chronicle = new EventHistory(measurements::uptimeMs, parts.callbackLoop());
        this.recorder = EventRecorder.of(parts.self().brief(), parts.group());
        this.log = parts.log();
        this.writeTimes = new WriteLatencyTracker(parts.writerLoop(), measurements.writes(), recorder);
        this.commitTimes = new CommitLatencyTracker(parts.loop(), measurements.commits(), recorder);
        this.slowDisk = new SlowDiskMonitor(node, this);
        this.fullDisk = new FullDiskMonitor(node, this);
    }

    /** Something has happened that people want to know. */
    public void note(MemberEvent.Kind kind, @Nullable MemberId about, String detail) {
        note(kind, about, detail, null);
    }

    private void note(MemberEvent.Kind kind, @Nullable MemberId about, String detail, @Nullable Throwable cause) {
        log.say(level(kind), cause, "{}", detail);
        recorder.happened(chronicle.add(kind, term, about, detail));
    }

    private static Level level(MemberEvent.Kind kind) {
        return switch (kind) {
            case ELECTION, LEADER, NO_LEADER, MEMBERSHIP, HEARD, SNAPSHOT_TAKEN, SNAPSHOT_RECEIVED, MENDED ->
                Level.INFO;
            case SILENT, SLOW_DISK, FULL_DISK, DAMAGED -> Level.WARN;
            case FAILURE -> Level.ERROR;
        };
    }

    public void failed(String detail, Throwable cause) {
        note(MemberEvent.Kind.FAILURE, null, detail, cause);
    }

    /**
     * There is another term, or leader.
     *
     * @param former who led until now; null if nobody did
     */
    public void termChanged(@Nullable MemberId former) {
        RaftCore core = node.core();
        MemberId leader = core.leader();
        term = core.term();
        log.isIn(term);
        commitTimes.clear();
        if (core.role() == Role.CANDIDATE) {
            measurements.campaigned();
            note(MemberEvent.Kind.ELECTION, node.self(), "This member campaigns.");
        } else if (leader != null) {
            measurements.sawLeader();
            boolean isHere = leader.equals(node.self());
            note(
                    MemberEvent.Kind.LEADER,
                    leader,
                    isHere ? "This member leads." : "Member " + leader.brief() + " leads.");
        } else if (former != null) {
            note(MemberEvent.Kind.NO_LEADER, former, "Member " + former.brief() + " leads no more.");
        }
    }

    public void rosterChanged(Configuration former, Configuration now) {
        if (!former.equals(now)) {
            note(MemberEvent.Kind.MEMBERSHIP, null, RosterDiff.describe(former, now));
        }
    }

    /** Takes note of whom a leader hears no more, and of whom again. */
    public void membersChanged(List<Status.MemberStatus> former, List<Status.MemberStatus> now) {
        if (!node.leads()) {
            return;
        }
        for (Status.MemberStatus member : now) {
            boolean isSilent = member.state().equals(UNREACHABLE);
            boolean wasSilent = former.stream()
                    .anyMatch(then ->
                            then.id().equals(member.id()) && then.state().equals(UNREACHABLE));
            if (isSilent != wasSilent) {
                String who = "Member " + member.id().brief() + " at " + member.address();
                note(
                        isSilent ? MemberEvent.Kind.SILENT : MemberEvent.Kind.HEARD,
                        member.id(),
                        who + (isSilent ? " does not answer." : " answers again."));
            }
        }
    }

    public void tookSnapshot(SnapshotStore.Snapshot snapshot) {
        measurements.tookSnapshot();
        note(
                MemberEvent.Kind.SNAPSHOT_TAKEN,
                null,
                "A snapshot up to entry " + snapshot.point().index() + " is taken: " + snapshot.fileBytes()
                        + " bytes.");
    }

    public void receivedSnapshot(MemberId from, SnapshotPoint point) {
        measurements.receivedSnapshot();
        note(
                MemberEvent.Kind.SNAPSHOT_RECEIVED,
                from,
                "A snapshot up to entry " + point.index() + " has come from " + from.brief() + ".");
    }

    /** What was damaged on disk is as it was, or something else stands for it. */
    public void mended(String detail) {
        measurements.mended();
        note(MemberEvent.Kind.MENDED, null, detail);
    }

    /**
     * @param writingNanos for how long the disk has been waited for, or room on it; 0 where it is not
     * @param lackOfRoom what there is no room for; null if there is
     */
    public void tick(long writingNanos, @Nullable StorageFullException lackOfRoom) {
        slowDisk.tick(lackOfRoom == null ? writingNanos : 0);
        fullDisk.tick(lackOfRoom);
    }

    /** What the member has to say besides. */
    public MemberLogger log() {
        return log;
    }

    /** Read by any thread. */
    public NodeMetrics measurements() {
        return measurements;
    }

    /** Read by any thread. */
    public EventHistory chronicle() {
        return chronicle;
    }

    /** Of writes to the log. */
    public WriteLatencyTracker writeTimes() {
        return writeTimes;
    }

    /** Of entries that this leader appends. */
    public CommitLatencyTracker commitTimes() {
        return commitTimes;
    }
}
