package dev.pando.campaigns.faulty;

import dev.pando.NotDoneException;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that Pando skips only commands that it may skip.
 *
 * <p>When a command throws, its state machine halts, and the operator can ask the cluster to skip the command. Pando
 * must reject that request if a responsive member has applied the command, because a caller may have seen the result.
 * This class tracks where each command was applied or has thrown, and which skips were requested. Runs on the
 * simulation's thread.
 */
final class SkipChecks {
    /** A member counts as responsive after this many election timeouts without a fault. */
    private static final int RESPONSIVE_TIMEOUTS = 2;

    private final Site site;

    /** The ids of the commands that each node has applied since its disk was last empty. */
    private final Map<Node, BitSet> appliedIds = new HashMap<>();

    /** The id of each command that has thrown or is blamed for a halt, by index. No other command may be skipped. */
    private final Map<Long, Integer> failedIds = new HashMap<>();

    /** How many requests to skip a command were not rejected, by id. */
    private final Map<Integer, Integer> unrejectedRequests = new HashMap<>();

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
        BitSet ids = appliedIds.computeIfAbsent(node, unused -> new BitSet());
        ids.set(id);
    }

    private boolean hasApplied(Node node, int id) {
        BitSet ids = appliedIds.get(node);
        return ids != null && ids.get(id);
    }

    void failed(long index, int id) {
        failedIds.put(index, id);
    }

    /** Returns whether a request to skip this command has taken effect, or still could. */
    boolean mayBeSkipped(int id) {
        return unrejectedRequests.getOrDefault(id, 0) > 0;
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

    /** Records the operator's request to skip the entry at an index, and checks the outcome when it arrives. */
    void requested(long index, CompletableFuture<Void> outcome) {
        hasAnyRequest = true;
        Integer id = failedIds.get(index);
        if (id == null) {
            return; // no command is known to have failed at this index, so there is nothing to check
        }
        long sinceNanos = site.world.nowNanos() - RESPONSIVE_TIMEOUTS * site.electionTimeoutNanos;
        List<Node> appliers = nodesThatPreventSkip(id, sinceNanos);
        site.reached.reachedIf(!appliers.isEmpty(), Situation.SKIP_OF_APPLIED_COMMAND);
        unrejectedRequests.merge(id, 1, Integer::sum);
        CompletableFuture<?> unused = outcome.whenComplete((done, failure) -> {
            if (failure instanceof NotDoneException) {
                unrejectedRequests.merge(id, -1, Integer::sum);
            } else if (failure == null) {
                site.reached.reached(Situation.COMMAND_SKIPPED);
                appliers.forEach(applier -> checkUnresponsive(applier, index, sinceNanos));
            }
        });
    }

    /** Returns the responsive nodes that have applied a command; none if an earlier request may have skipped it. */
    private List<Node> nodesThatPreventSkip(int id, long sinceNanos) {
        if (mayBeSkipped(id)) {
            return List.of();
        }
        return site.nodes(node -> isResponsive(node, sinceNanos) && hasApplied(node, id));
    }

    /** The skip has succeeded, which is right only if the node became unresponsive during the request. */
    private void checkUnresponsive(Node applier, long index, long sinceNanos) {
        if (isResponsive(applier, sinceNanos)) {
            site.violated(OperatorCheck.NO_WRONG_SKIP.violation(
                    "entry " + index + " was skipped, although the responsive " + applier + " had applied it"));
        }
    }

    private boolean isResponsive(Node node, long sinceNanos) {
        return node.hasServedSince(sinceNanos) && site.isCalmSince(sinceNanos);
    }

    /** Checks a rejection of a command. The {@link Ledger} rejects nothing, so only a skip can be the cause. */
    void rejected(Command command, Throwable rejection) {
        if (!mayBeSkipped(command.id())) {
            site.violated(OperatorCheck.NO_WRONG_SKIP.violation(
                    "the sound command " + command.id() + " was dropped: " + rejection.getMessage()));
        }
    }
}
