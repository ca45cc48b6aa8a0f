package dev.pando.testkit.faulty;

import dev.pando.NotDoneException;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import dev.pando.testkit.situation.Situation;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Knows which commands the operator may have skipped, and checks that no responsive member had applied them. */
final class SkipChecks {
    /** A member counts as responsive after this many election timeouts without a fault. */
    private static final int RESPONSIVE_TIMEOUTS = 2;

    private final Site site;

    /** The ids of the commands that any process has applied with each host's present data. */
    private final Map<Node, BitSet> appliedIds = new HashMap<>();

    /** The id of each command that has thrown, by index. No other command may be skipped. */
    private final Map<Long, Integer> failedIds = new HashMap<>();

    /** How many requests to skip a command were not rejected, by id. */
    private final Map<Integer, Integer> requests = new HashMap<>();

    private boolean hasAnyRequest;

    SkipChecks(Site site) {
        this.site = site;
    }

    void starting(Node node) {
        if (node.machine.disk().used() == 0) {
            appliedIds.remove(node);
        }
    }

    void applied(Node node, int id) {
        appliedOn(node).set(id);
    }

    private BitSet appliedOn(Node node) {
        return appliedIds.computeIfAbsent(node, each -> new BitSet());
    }

    void failed(long index, int id) {
        failedIds.put(index, id);
    }

    boolean mayBeSkipped(int id) {
        return requests.getOrDefault(id, 0) > 0;
    }

    /** Forgets the indexes that a restored cluster uses again. */
    void restored(long lastIndex) {
        appliedIds.clear();
        failedIds.keySet().removeIf(index -> index > lastIndex);
    }

    /** Returns whether the operator has ever asked to skip a command or postpone a deadline. */
    boolean hasAnyRequest() {
        return hasAnyRequest;
    }

    void postponementRequested() {
        hasAnyRequest = true;
    }

    /** Follows a request that the operator has just made. */
    void requested(long index, CompletableFuture<Void> outcome) {
        hasAnyRequest = true;
        Integer id = failedIds.get(index);
        if (id == null) {
            return;
        }
        long sinceNanos = site.world.nowNanos() - RESPONSIVE_TIMEOUTS * site.electionTimeoutNanos;
        List<Node> witnesses = mayBeSkipped(id)
                ? List.of()
                : site.nodes(node ->
                        isResponsive(node, sinceNanos) && appliedOn(node).get(id));
        site.reached.reachedIf(!witnesses.isEmpty(), Situation.SKIP_OF_APPLIED_COMMAND);
        requests.merge(id, 1, Integer::sum);
        CompletableFuture<?> unused = outcome.whenComplete((done, failure) -> {
            if (failure instanceof NotDoneException) {
                requests.merge(id, -1, Integer::sum);
            } else if (failure == null) {
                site.reached.reached(Situation.COMMAND_SKIPPED);
                witnesses.forEach(witness -> checkUnresponsive(witness, index, sinceNanos));
            }
        });
    }

    private void checkUnresponsive(Node witness, long index, long sinceNanos) {
        if (isResponsive(witness, sinceNanos)) {
            site.violated(OperatorCheck.NO_WRONG_SKIP.violation(
                    "entry " + index + " was skipped, although the responsive " + witness + " had applied it"));
        }
    }

    private boolean isResponsive(Node node, long sinceNanos) {
        return node.hasServedSince(sinceNanos) && site.isCalmSince(sinceNanos);
    }

    /** Checks a rejection of a command. The ledger rejects nothing, so only a skip can be the cause. */
    void rejected(Command command, Throwable rejection) {
        if (!mayBeSkipped(command.id())) {
            site.violated(OperatorCheck.NO_WRONG_SKIP.violation(
                    "the sound command " + command.id() + " was dropped: " + rejection.getMessage()));
        }
    }
}
