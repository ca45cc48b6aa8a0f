package dev.pando.campaigns.recovery;

import dev.pando.Status;
import dev.pando.internal.UnknownAddress;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.List;
import java.util.Objects;

/**
 * Checks what must happen when members of a successor and of its predecessor both run. {@link StopCauses} checks the
 * other direction: that nothing more happens.
 *
 * <ul>
 *   <li>If the predecessor is given up, its members stop, and the successor's alarm ends.
 *   <li>Otherwise a member of the predecessor stops, unless it has found a conflict.
 *   <li>A conflict shows on both sides, until the operator settles it.
 *   <li>A clone does not connect to the old addresses.
 * </ul>
 */
final class Meetings {
    /** After this many election timeouts without a fault, two members have met if one knows the other's address. */
    private static final int MEETING_TIMEOUTS = 6;

    private final Site site;
    private final RecoveryOracle oracle;

    Meetings(Site site, RecoveryOracle oracle) {
        this.site = site;
        this.oracle = oracle;
    }

    /** Records the conflicts that a serving member shows, and checks that none has ended without the operator. */
    void observe(Node node, Generation own) {
        List<Generation> rivals = oracle.rivalsShownIn(statusOf(node));
        site.reached.reachedIf(!node.shownRivals.keySet().containsAll(rivals), Situation.RECOVERY_CONFLICT);
        for (Generation rival : node.shownRivals.keySet()) {
            boolean maySettle = own.mayBeDismissed || own.mayHaveGivenUp(rival);
            if (!rivals.contains(rival) && !maySettle) {
                oracle.fail(OperatorCheck.CONFLICT_SHOWS, node + " no longer shows its conflict with " + rival);
            }
        }
        rivals.forEach(rival -> node.shownRivals.putIfAbsent(rival, site.world.nowNanos()));
    }

    /** Checks each pair of members that have been able to meet. */
    void check() {
        long sinceNanos = site.world.nowNanos() - MEETING_TIMEOUTS * site.electionTimeoutNanos;
        if (!site.isConnectedSince(sinceNanos)) {
            return;
        }
        List<Node> steady = site.nodes(node -> node.hasServedSince(sinceNanos));
        for (Node one : steady) {
            for (Node other : steady) {
                if (one.generation == other.generation) {
                    expectSpread(one, other, sinceNanos);
                } else {
                    checkMeeting(one, other, sinceNanos);
                }
            }
            checkAlarmHasEnded(one, sinceNanos);
        }
    }

    /** Records that a member must have learned from a peer that the old cluster is given up. */
    private void expectSpread(Node from, Node to, long sinceNanos) {
        boolean hasSpread = from.gaveUpNanos <= sinceNanos && lists(from, to) && lists(to, from);
        if (hasSpread) {
            to.gaveUpNanos = Math.min(to.gaveUpNanos, site.world.nowNanos());
        }
    }

    /** Returns whether one member's configuration has the other member at the address where that member runs. */
    static boolean lists(Node node, Node other) {
        return statusOf(node).members().stream()
                .anyMatch(listed -> other.is(listed.id()) && listed.address().equals(other.address()));
    }

    private void checkAlarmHasEnded(Node node, long sinceNanos) {
        for (Generation rival : oracle.rivalsShownIn(statusOf(node))) {
            if (hasGivenUp(node, rival, sinceNanos)) {
                oracle.fail(OperatorCheck.NO_NEEDLESS_STOP, node + " shows a conflict with the given-up " + rival);
            }
        }
    }

    private static boolean hasGivenUp(Node node, Generation predecessor, long sinceNanos) {
        Generation own = Objects.requireNonNull(node.generation);
        boolean knowsAfterwards = node.gaveUpNanos <= sinceNanos && own.recoveredFrom(predecessor) != null;
        return knowsAfterwards || own.gaveUpAtRecovery(predecessor);
    }

    /** Checks two members that have both kept serving, if the first descends from the other's cluster. */
    private void checkMeeting(Node successor, Node old, long sinceNanos) {
        Generation own = Objects.requireNonNull(successor.generation);
        Generation predecessor = Objects.requireNonNull(old.generation);
        Generation recovered = own.recoveredFrom(predecessor);
        if (recovered == null) {
            return;
        }
        Generation.Confirmed plan = Objects.requireNonNull(recovered.recovery);
        boolean isPolled = plan.names(old.address()) && !old.address().equals(successor.borrowedAddress);
        if (!isPolled) {
            return;
        }
        boolean isOriginal = old.is(plan.recovered().id());
        boolean hasFoundConflict = old.shownRivals.containsKey(own)
                || (predecessor.mayBeDismissed && own.hasOriginalReturned(predecessor));
        if (hasGivenUp(successor, predecessor, sinceNanos) || !(isOriginal || hasFoundConflict)) {
            oracle.fail(
                    OperatorCheck.NO_WAY_BACK,
                    old + " still serves " + predecessor + " beside its successor at " + successor);
        } else if (!own.mayHaveGivenUp(predecessor)) {
            checkShows(old, own);
            if (isOriginal || !predecessor.mayBeDismissed) {
                checkShows(successor, predecessor);
            }
        }
    }

    private void checkShows(Node node, Generation rival) {
        Generation own = Objects.requireNonNull(node.generation);
        if (!own.mayBeDismissed && !node.shownRivals.containsKey(rival)) {
            oracle.fail(OperatorCheck.CONFLICT_SHOWS, node + " of " + own + " has no alarm, but runs beside " + rival);
        }
    }

    /** Checks a connection that a machine's process opens. */
    void onConnect(Node node, String address) {
        Generation own = node.generation;
        Generation.Confirmed plan = own == null ? null : own.recovery;
        if (own == null || plan == null || plan.declaration() != Declaration.CLONE || !plan.names(address)) {
            return;
        }
        if (UnknownAddress.is(address)) {
            return; // the placeholder of a clone that was cloned again
        }
        // A joining member that the operator has sent to an old member learns further addresses there.
        boolean hasAskedOldMember = node.status == null && node.via.stream().anyMatch(plan::names);
        boolean isConfigured = hasAskedOldMember || node.via.contains(address) || own.ownAddresses.contains(address);
        if (!isConfigured && !address.equals(node.address()) && !address.equals(node.borrowedAddress)) {
            oracle.fail(OperatorCheck.CLONES_STAY_APART, "the clone at " + node + " connects to " + address);
        }
    }

    private static Status statusOf(Node node) {
        return Objects.requireNonNull(node.status);
    }
}
