package dev.pando.campaigns.recovery;

import dev.pando.Alarm;
import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.FailureCause;
import dev.pando.internal.MemberRemedy;
import dev.pando.testkit.fault.OperatorCheck;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the operator has given a cause for a member's stop or alarm. This is the part of
 * {@code NoNeedlessStop} that depends on recoveries. {@link Meetings} checks the other direction: that the required
 * stops and alarms happen.
 */
final class StopCauses {
    /** A member decides within this many election timeouts whether the original runs in its cluster. */
    private static final int SEARCH_TIMEOUTS = 3;

    private final Site site;
    private final RecoveryOracle oracle;

    /** The recovered clusters whose original seemed to run when an old member raised the alarm. */
    private final Set<Generation> seemingCopies = new HashSet<>();

    StopCauses(Site site, RecoveryOracle oracle) {
        this.site = site;
        this.oracle = oracle;
    }

    /** Returns whether an alarm is about a recovery whose original has run again, and which was not declared. */
    boolean hasCause(Status status, Alarm alarm) {
        Generation own = oracle.generation(status.cluster());
        List<Generation> rivals = oracle.namedIn(alarm.message(), own);
        rivals.forEach(rival -> noteIfOriginalSeemsAlive(rival, own));
        return alarm.kind() == Alarm.Kind.RECOVERY_CONFLICT
                && !rivals.isEmpty()
                && rivals.stream().allMatch(rival -> mayConflict(own, rival) || mayConflict(rival, own));
    }

    /** If the network hides that the original has just stopped, an old member's connection to it stays open for a while. */
    private void noteIfOriginalSeemsAlive(Generation successor, Generation predecessor) {
        Generation recovered = successor.recoveredFrom(predecessor);
        long sinceNanos = site.world.nowNanos() - SEARCH_TIMEOUTS * site.electionTimeoutNanos;
        if (recovered == null || site.isConnectedSince(sinceNanos)) {
            return;
        }
        MemberId original =
                Objects.requireNonNull(recovered.recovery).recovered().id();
        if (predecessor.hasRunSince(original, sinceNanos)) {
            seemingCopies.add(recovered);
        }
    }

    private boolean mayConflict(Generation successor, Generation predecessor) {
        boolean seemsCopied = successor.hasOriginalReturned(predecessor)
                || seemingCopies.contains(successor.recoveredFrom(predecessor));
        return seemsCopied && !successor.gaveUpAtRecovery(predecessor);
    }

    /** Checks a member of a cluster that has stopped by itself, for the first time with this data. */
    void check(Node node, Generation own, Throwable failure) {
        String objection = FailureCause.is(failure, FailureCause.Kind.DISPLACED)
                ? objectionToDisplacement(node, own, failure)
                : objectionToExit(node, own, failure);
        if (objection != null) {
            oracle.fail(
                    OperatorCheck.NO_NEEDLESS_STOP,
                    node + " has stopped although " + objection + ": " + failure.getMessage());
        }
    }

    private @Nullable String objectionToExit(Node node, Generation own, Throwable failure) {
        if (site.application.hasFailedToStart(node)) {
            return null;
        }
        boolean hasJoined = node.status != null;
        boolean isMisused = node.isCopy || own.isCompromised || own.hasRolledBack;
        boolean isRemoved = MemberRemedy.of(failure) == MemberRemedy.REJOIN;
        return hasJoined && !isMisused && !isRemoved ? "the operator has followed the manual" : null;
    }

    private @Nullable String objectionToDisplacement(Node node, Generation own, Throwable failure) {
        List<Generation> named = oracle.namedIn(String.valueOf(failure.getMessage()), own);
        if (named.size() != 1) {
            return "its error does not name one other cluster";
        }
        Generation other = named.get(0);
        if (own.recoveredFrom(other) != null) {
            return objectionToFirstStart(node, own, other);
        }
        Generation recovered = other.recoveredFrom(own);
        if (recovered == null) {
            return "its cluster is unrelated to " + other;
        }
        if (other.mayHaveGivenUp(own) || node.isEmptyJoiner()) {
            return null;
        }
        MemberId original =
                Objects.requireNonNull(recovered.recovery).recovered().id();
        if (node.is(original)) {
            return "it is the original of an undeclared recovery";
        }
        if (node.shownRivals.containsKey(other)) {
            return "it had stored the conflict";
        }
        return reaches(node, original) ? "the original of the undeclared recovery runs in its cluster" : null;
    }

    /** Returns whether a member would have found a peer, whenever it looked before it stopped. */
    private boolean reaches(Node node, MemberId peer) {
        long searchNanos = site.world.nowNanos() - SEARCH_TIMEOUTS * site.electionTimeoutNanos;
        long sinceNanos = Math.max(node.startedNanos, searchNanos);
        return node.status != null
                && site.isCalmSince(sinceNanos)
                && site.membersOf(node.generation).stream()
                        .filter(other -> other.is(peer) && other.hasServedSince(sinceNanos))
                        .anyMatch(other ->
                                Meetings.lists(node, other) && site.firewalls.isOpenSince(node, other, sinceNanos));
    }

    /** A member of a successor may stop only at the first start, and only if the predecessor was alive then. */
    private @Nullable String objectionToFirstStart(Node node, Generation own, Generation predecessor) {
        if (own.hasStarted) {
            return "its cluster had begun to serve";
        }
        if (Objects.requireNonNull(own.recovery).skipsFirstStartCheck()) {
            return "the recovery was repeated to give up the old cluster";
        }
        // The last observation of the predecessor may precede the start.
        long sinceNanos = node.startedNanos - site.electionTimeoutNanos;
        Generation recovered = Objects.requireNonNull(own.recoveredFrom(predecessor));
        MemberId original =
                Objects.requireNonNull(recovered.recovery).recovered().id();
        boolean wasAlive = predecessor.hasRunSince(original, sinceNanos) || predecessor.hadQuorumSince(sinceNanos);
        return wasAlive ? null : "neither the original nor a majority of " + predecessor + " runs";
    }
}
