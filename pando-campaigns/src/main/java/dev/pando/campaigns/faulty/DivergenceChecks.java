package dev.pando.campaigns.faulty;

import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a wrong state reaches no caller, other member or backup once Pando has detected it.
 *
 * <p>A defect can give a {@link Ledger} a wrong state on one node, the <i>victim</i>. The state then carries an
 * <i>error</i>: the id of the command that made it wrong. Pando detects the divergence only later, when the members
 * compare their results. The error is <i>known</i> from the time at which the victim's status shows the divergence.
 *
 * <p>Only a call, snapshot transfer or backup that began after that time can be a violation. An error that reached
 * another member earlier has <i>spread</i>, and is no longer checked. The ledgers, the callers and the operator report
 * their events to this class, on the simulation's thread.
 */
final class DivergenceChecks {
    private final Site site;
    private @Nullable Node victim;

    /** The latest error of each ledger in the victim's data. */
    private final Map<String, Integer> latestErrors = new TreeMap<>();

    /** When the victim first reported each error as a divergence. */
    private final Map<Integer, Long> knownSinceNanos = new TreeMap<>();

    /** The ledgers that have not served a right state on the victim since that report. */
    private final Set<String> unhealedLedgers = new TreeSet<>();

    /** The errors that were known when the restored backup began. */
    private Set<Integer> knownAtBackup = Set.of();

    /**
     * The node that starts from that backup. Reset to null when a command causes an error, because a wrong state then
     * need not have come from the backup.
     */
    private @Nullable Node restorer;

    /** The latest time at which each node had no snapshot in flight. Any later transfer began after that time. */
    private final Map<Node, Long> noTransferAtNanos = new HashMap<>();

    /** The errors that reached another member before they were detected. */
    private final Set<Integer> spreadErrors = new TreeSet<>();

    private boolean hasVictimBootstrapped;

    DivergenceChecks(Site site) {
        this.site = site;
    }

    /** Returns the victim. The first call of a run makes its candidate the victim. */
    Node chooseVictim(Node candidate) {
        if (victim == null) {
            victim = candidate;
        }
        return victim;
    }

    /** Notes that a command has just made a ledger's state wrong on a node. A faulty release may do so on several. */
    void began(Node node, String ledger, int error) {
        Node first = chooseVictim(node);
        if (node != first || site.nodes().size() == 1) {
            spreadErrors.add(error);
        }
        if (node == first) {
            latestErrors.put(ledger, error);
        }
        restorer = null;
    }

    /** Returns whether any state has been wrong in this run. */
    boolean hasBegun() {
        return !latestErrors.isEmpty();
    }

    /** Returns the node that was the first to get a wrong state; null if there is none. */
    @Nullable Node victim() {
        return victim;
    }

    /** Returns whether a wrong state may have become that of the majority, which Pando then takes to be right. */
    boolean mayHavePrevailed() {
        return !spreadErrors.isEmpty() || hasVictimBootstrapped;
    }

    /**
     * Returns whether Pando may have a cause to report a node's ledger as diverged. That includes a correct non-voter,
     * because a non-voter compares its results with a single voter, which may be the victim.
     */
    boolean canBeOutvoted(Node node, String ledger, boolean isVoter) {
        if (mayHavePrevailed()) {
            return true;
        }
        boolean hasLedgerDiverged = latestErrors.containsKey(ledger);
        return hasLedgerDiverged && (node == victim || !isVoter);
    }

    /** Notes that a member's status shows a ledger as diverged. */
    void reported(Node node, String ledger) {
        Integer error = latestErrors.get(ledger);
        if (node == victim && error != null && !knownSinceNanos.containsKey(error)) {
            knownSinceNanos.put(error, site.world.nowNanos());
            unhealedLedgers.add(ledger);
            site.reached.reached(Situation.DIVERGED_MEMBER_HALTED);
        }
    }

    Set<Integer> knownErrors() {
        Set<Integer> known = new TreeSet<>(knownSinceNanos.keySet());
        known.removeAll(spreadErrors);
        return known;
    }

    /**
     * Checks that a call's result has no error that was known when the call began.
     *
     * @param source describes the call
     * @param server the node that was called; null if a client chose the node
     */
    void checkResult(String source, @Nullable Node server, String ledger, long beganNanos, int error) {
        int latestError = latestErrors.getOrDefault(ledger, Statement.NO_ERROR);
        if (wasKnownBefore(error, beganNanos)) {
            fail(source + " shows", error);
        } else if (error != Statement.NO_ERROR) {
            site.reached.reached(Situation.WRONG_RESULT_BEFORE_DETECTION);
        } else if (server == victim && wasKnownBefore(latestError, beganNanos)) {
            boolean isFirstCorrectResult = unhealedLedgers.remove(ledger);
            site.reached.reachedIf(isFirstCorrectResult, Situation.DIVERGED_MEMBER_HEALED);
        }
    }

    /** Checks the state that an instance has restored from a snapshot. */
    void restored(Node node, String ledger, int error) {
        if (error == Statement.NO_ERROR) {
            return;
        }
        boolean isKnownErrorFromBackup = node == restorer && knownAtBackup.contains(error);
        long earliestTransferNanos = noTransferAtNanos.getOrDefault(node, 0L);
        if (isKnownErrorFromBackup && !spreadErrors.contains(error)) {
            fail("the backup has", error);
        } else if (node == victim) {
            latestErrors.put(ledger, error);
        } else if (wasKnownBefore(error, earliestTransferNanos)) {
            fail(node + " has received a snapshot with", error);
        } else {
            site.note(node, "has received the undetected error of command " + error);
            spreadErrors.add(error);
        }
    }

    private boolean wasKnownBefore(int error, long nanos) {
        return knownSinceNanos.getOrDefault(error, Long.MAX_VALUE) < nanos && !spreadErrors.contains(error);
    }

    /** Notes that a node is ready or has no data, so that it is neither receiving nor about to restore a snapshot. */
    void noteNoSnapshotInFlight(Node node) {
        noTransferAtNanos.put(node, site.world.nowNanos());
    }

    void starting(Node node) {
        site.reached.reachedIf(node == victim && !unhealedLedgers.isEmpty(), Situation.DIVERGED_MEMBER_RESTARTED);
    }

    /** Notes that a node loses its data. A wiped victim may repeat its errors, and Pando must detect them again. */
    void wiped(Node node) {
        noteNoSnapshotInFlight(node);
        if (node == victim) {
            knownSinceNanos.clear();
            unhealedLedgers.clear();
        }
    }

    /** Notes that a machine has become the only member of a new cluster. */
    void bootstrapped(Node node) {
        if (node == victim) {
            hasVictimBootstrapped = true;
        }
    }

    /** Notes that a machine starts from a backup, which must have none of these errors. */
    void restoring(Node node, Set<Integer> known) {
        restorer = node;
        knownAtBackup = known;
    }

    private void fail(String subject, int error) {
        site.violated(OperatorCheck.NO_KNOWN_WRONG_STATE.violation(
                subject + " the error of command " + error + ", after " + victim + " had reported its divergence"));
    }
}
