package dev.pando.testkit.faulty;

import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import dev.pando.testkit.situation.Situation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a wrong state goes nowhere once its member has reported the divergence. One machine per run diverges. A
 * wrong state is identified by its {@linkplain Statement#error error}.
 */
final class DivergenceChecks {
    private final Site site;
    private @Nullable Node victim;

    /** The latest error of each ledger in the victim's data. */
    private final Map<String, Integer> errors = new TreeMap<>();

    /** When the victim first reported each error as a divergence. */
    private final Map<Integer, Long> knownSinceNanos = new TreeMap<>();

    /** The ledgers that have not served a right state on the victim since that report. */
    private final Set<String> unhealed = new TreeSet<>();

    /** The errors that were known when the restored backup began. */
    private Set<Integer> knownAtBackup = Set.of();

    /** The machine that starts from that backup, until a replay makes an error again. */
    private @Nullable Node restorer;

    /** The latest time at which each machine certainly was not receiving or holding an unrestored snapshot. */
    private final Map<Node, Long> settledNanos = new HashMap<>();

    /** The errors that reached another member before they were detected. */
    private final Set<Integer> spread = new TreeSet<>();

    private boolean hasVictimBootstrapped;

    DivergenceChecks(Site site) {
        this.site = site;
    }

    /** Returns the machine that diverges, which is the first candidate of the run. */
    Node victim(Node candidate) {
        if (victim == null) {
            victim = candidate;
        }
        return victim;
    }

    void began(String ledger, int error) {
        errors.put(ledger, error);
        restorer = null;
    }

    /** Returns whether a wrong state may have become that of the majority, which Pando then takes to be right. */
    boolean mayHavePrevailed() {
        return !spread.isEmpty() || hasVictimBootstrapped;
    }

    /** Returns whether a member's results can differ from those that it is judged by. One voter judges a non-voter. */
    boolean canBeOutvoted(Node node, String ledger, boolean isVoter) {
        return mayHavePrevailed() || (errors.containsKey(ledger) && (node == victim || !isVoter));
    }

    /** Notes that a member's status shows a ledger as diverged. */
    void reported(Node node, String ledger) {
        Integer error = errors.get(ledger);
        if (node == victim && error != null && !knownSinceNanos.containsKey(error)) {
            knownSinceNanos.put(error, site.world.nowNanos());
            unhealed.add(ledger);
            site.reached.reached(Situation.DIVERGED_MEMBER_HALTED);
        }
    }

    Set<Integer> known() {
        Set<Integer> known = new TreeSet<>(knownSinceNanos.keySet());
        known.removeAll(spread);
        return known;
    }

    /** @param server null if a client chose the member */
    void checkResult(String source, @Nullable Node server, String ledger, long beganNanos, int error) {
        if (wasKnownBefore(error, beganNanos)) {
            fail(source + " shows", error);
        } else if (error != 0) {
            site.reached.reached(Situation.WRONG_RESULT_BEFORE_DETECTION);
        } else if (server == victim && wasKnownBefore(errors.getOrDefault(ledger, 0), beganNanos)) {
            boolean isFirst = unhealed.remove(ledger);
            site.reached.reachedIf(isFirst, Situation.DIVERGED_MEMBER_HEALED);
        }
    }

    /** Checks the state that an instance has restored from a snapshot. */
    void restored(Node node, String ledger, int error) {
        if (error == 0) {
            return;
        }
        if (node == restorer && knownAtBackup.contains(error) && !spread.contains(error)) {
            fail("the backup has", error);
        } else if (node == victim) {
            errors.put(ledger, error);
        } else if (wasKnownBefore(error, settledNanos.getOrDefault(node, 0L))) {
            fail(node + " has received a snapshot with", error);
        } else {
            site.note(node, "has received the undetected error of command " + error);
            spread.add(error);
        }
    }

    private boolean wasKnownBefore(int error, long nanos) {
        return knownSinceNanos.getOrDefault(error, Long.MAX_VALUE) < nanos && !spread.contains(error);
    }

    /** Notes that a member is ready, or has no data. */
    void settled(Node node) {
        settledNanos.put(node, site.world.nowNanos());
    }

    void starting(Node node) {
        site.reached.reachedIf(node == victim && !unhealed.isEmpty(), Situation.DIVERGED_MEMBER_RESTARTED);
    }

    /** A new member on the victim's machine may make the same errors again, without knowing them. */
    void wiped(Node node) {
        settled(node);
        if (node == victim) {
            knownSinceNanos.clear();
            unhealed.clear();
        }
    }

    /** Notes that a machine has become the only member of a new cluster. */
    void bootstrapped(Node node) {
        hasVictimBootstrapped |= node == victim;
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
