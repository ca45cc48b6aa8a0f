package dev.pando.host.fleet.survey;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.format.ListedState;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Role;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a group: an entry of its roster, a host's report, or both.
 *
 * <p>The <em>roster</em> is the group's Raft configuration. A <em>move</em> adds a read replica on another host, and
 * then gives it a voter's place.
 *
 * @param role null if the replica is not in the roster, or no roster is known
 * @param report null if the replica is missing or its host did not respond
 */
public record ReplicaState(
        String host,
        @Nullable MemberId member,
        @Nullable Role role,
        ListedState state,
        HostPacket.@Nullable Replica report) {

    static ReplicaState reported(
            String host, @Nullable MemberId member, @Nullable Role role, HostPacket.Replica report) {
        return new ReplicaState(
                host, member, role, ListedState.valueOf(report.state().name()), report);
    }

    public boolean isVoter() {
        return role == Role.VOTER;
    }

    public boolean isRunning() {
        return state == ListedState.RUNNING;
    }

    /** Whether the host has the replica's files, but does not run it. */
    public boolean isDown() {
        return state == ListedState.STOPPED || state == ListedState.FAILED;
    }

    /** Whether the host keeps the replica from running, because its cluster may not own the group's name. */
    boolean isFenced() {
        return report != null && new GroupView.Report(host, report).isFenced();
    }

    /** Whether this is a read replica that the application did not ask for: the target of an unfinished move. */
    public boolean isUnfinishedMove() {
        return role == Role.READ_REPLICA && report != null && !report.wantsNoVote();
    }

    /** Whether the replica has no vote and no purpose, unless a move puts it to use. */
    public boolean isSurplusIn(ClusterId cluster) {
        if (role == null) {
            // Without the cluster id, this could be the only replica of another cluster of the same name.
            return isDown()
                    && member != null
                    && report != null
                    && report.cluster().equals(cluster);
        }
        if (isVoter()) {
            return false;
        }
        boolean isAbandonedLearner = role == Role.LEARNER && (isDown() || UnknownAddress.is(host));
        boolean isIdleMoveTarget = isUnfinishedMove() && !isChanging();
        return state == ListedState.MISSING || isAbandonedLearner || isIdleMoveTarget;
    }

    /** Whether the replica is joining, starting or leaving, which normally ends by itself. */
    public boolean isChanging() {
        return state == ListedState.STARTING || (isRunning() && (role == null || role == Role.LEARNER));
    }

    public String problem() {
        return report == null ? "" : report.problem();
    }

    long term() {
        return report == null ? 0 : report.term();
    }

    long commitIndex() {
        return report == null ? 0 : report.commitIndex();
    }

    /** Returns what is wrong with the replica, as a sentence; empty if nothing is. */
    public String trouble() {
        String what = switch (state) {
            case STARTING -> "is starting.";
            case STOPPED -> ("is stopped. " + problem()).strip();
            case FAILED -> "has failed: " + problem();
            case MISSING -> "is missing.";
            case UNREACHABLE -> "is unreachable.";
            case RUNNING -> troubleWhileRunning();
        };
        return what.isEmpty() ? "" : "The replica on " + host + " " + what;
    }

    private String troubleWhileRunning() {
        if (role == null) {
            return "is not in the roster.";
        }
        if (!problem().isEmpty()) {
            return "is unhealthy: " + problem();
        }
        if (role == Role.LEARNER) {
            return "is catching up.";
        }
        return isUnfinishedMove() ? "belongs to an unfinished move." : "";
    }
}
