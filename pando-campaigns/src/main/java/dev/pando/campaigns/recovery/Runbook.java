package dev.pando.campaigns.recovery;

import dev.pando.internal.MemberRemedy;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@code AWayOut}: whatever has happened to a plain cluster, an operator who follows the documentation gets it
 * healthy again.
 *
 * <p>After the faults have ended, it works in rounds. Each round probes with a write and a read. Unless the probe
 * succeeds and all machines are voters of one cluster without an alarm, the round chooses a cluster to keep. It settles
 * that cluster's conflict, or applies the {@link MemberRemedy} that each failure suggests. It recovers that cluster
 * only if the cluster has lost its majority or is {@linkplain Generation#isCompromised compromised}.
 */
public final class Runbook {
    private static final int MAX_ROUNDS = 12;

    /** How many election timeouts a round waits for the cluster to become healthy. */
    private static final int ROUND_TIMEOUTS = 8;

    /** After this many election timeouts, a member that is still joining starts again with an empty directory. */
    private static final int JOIN_TIMEOUTS = 20;

    private final Site site;
    private final Commands commands;
    private final Callers callers;
    private final LongConsumer pass;
    private final SeededRandom random;

    /** Whether the operator keeps the older cluster of a conflict, as after a rehearsal. */
    private final boolean keepsOldCluster;

    /** @param pass advances virtual time by some nanoseconds */
    public Runbook(Site site, ClusterOperator operator, Callers callers, LongConsumer pass) {
        this.site = site;
        this.commands = operator.commands;
        this.callers = callers;
        this.pass = pass;
        this.random = site.world.newRandom("runbook");
        this.keepsOldCluster = random.nextBoolean();
    }

    public void follow() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            CompletableFuture<?> probe = callers.probe();
            for (int i = 0; i < ROUND_TIMEOUTS; i++) {
                pass.accept(site.electionTimeoutNanos);
                boolean hasSucceeded = probe.isDone() && !probe.isCompletedExceptionally();
                if (hasSucceeded && isHealthy()) {
                    return;
                }
            }
            repair(failureOf(probe), round);
        }
        throw OperatorCheck.A_WAY_OUT.violation("the remedies did not lead to a healthy cluster: " + site.describe());
    }

    /** Returns why the probe has failed; null if it has not failed so far. */
    private static @Nullable Throwable failureOf(CompletableFuture<?> probe) {
        if (!probe.isCompletedExceptionally()) {
            return null;
        }
        Throwable wrapper = probe.handle((result, failure) -> failure).join();
        return wrapper.getCause();
    }

    private boolean isHealthy() {
        int size = site.addresses().size();
        List<Node> healthy = site.nodes(node -> {
            LocalMember member = node.serving();
            return member != null
                    && member.readiness().isReady()
                    && !node.showsAlarm()
                    && member.roster().voters().size() == size;
        });
        return healthy.size() == size
                && site.membersOf(healthy.get(0).generation).size() == size;
    }

    private void repair(@Nullable Throwable clientFailure, int round) {
        Generation kept = clusterToKeep();
        List<Node> members = kept == null ? List.of() : site.membersOf(kept);
        List<Node> working = members.stream()
                .filter(node -> node.canCommit() || site.canBeElected(node, site.world.nowNanos()))
                .toList();
        if (kept == null || kept.isCompromised || working.isEmpty() || isSplitByHistory(kept, round)) {
            recover(members);
            return;
        }
        boolean hasSettled = settleConflict(kept);
        if (hasSettled) {
            return;
        }
        if (clientFailure != null && MemberRemedy.of(clientFailure) == MemberRemedy.CHOOSE_CLUSTER) {
            site.reached.reached(Situation.CLUSTER_CHOSEN);
            site.nodes(node -> node.generation != null && node.generation != kept)
                    .forEach(commands::rejoin);
        }
        // A restore stops no member of the backup's source, so that is the operator's duty.
        site.nodes(node -> node.generation != null && kept.isRestoredFrom(node.generation))
                .forEach(commands::rejoin);
        site.nodes(node -> runsAtUnknownAddress(node, kept)).forEach(commands::rejoin);
        // Run the commands on a member that can commit and is no witness, if there is one.
        Node best = Collections.max(
                working, Comparator.comparing(Node::canCommit).thenComparing(node -> !node.machine.isWitness()));
        commands.endHalts(Objects.requireNonNull(best.serving()));
        commands.removeAbsent(best);
        site.nodes(node -> node.serving() == null).forEach(this::remedy);
    }

    /** Returns whether a majority still elects no leader, long after its volumes were started in the wrong order. */
    private boolean isSplitByHistory(Generation kept, int round) {
        return kept.mayHaveSecondHistory
                && round >= MAX_ROUNDS / 2
                && site.membersOf(kept).stream().noneMatch(Node::canCommit);
    }

    /** Returns whether a predecessor's member runs where the kept cluster does not look, so that the operator must stop it. */
    private static boolean runsAtUnknownAddress(Node node, Generation kept) {
        Generation recovered = node.generation == null ? null : kept.recoveredFrom(node.generation);
        Generation.Confirmed plan = recovered == null ? null : recovered.recovery;
        return plan != null && node.serving() != null && !plan.names(node.address());
    }

    /**
     * Settles a conflict that the kept cluster shows, and returns whether there was one. A predecessor is given up. The
     * members of a successor are stopped, and the alarm is then dismissed.
     */
    private boolean settleConflict(Generation kept) {
        List<Node> alarmed = site.nodes(node -> node.generation == kept && node.showsAlarm());
        if (alarmed.isEmpty()) {
            return false;
        }
        Node via = random.oneOf(alarmed);
        List<Generation> rivals =
                site.oracle.rivalsShownIn(Objects.requireNonNull(via.serving()).briefStatus());
        if (rivals.stream().anyMatch(rival -> kept.recoveredFrom(rival) != null)) {
            commands.giveUpOld(via);
        } else {
            site.nodes(node -> rivals.contains(node.generation)).forEach(commands::rejoin);
            commands.dismissAlarm(via);
        }
        return true;
    }

    /**
     * Prefers a cluster that can commit, then one that runs, and among equals the newest, except in a conflict. Returns
     * null if no machine has data.
     */
    private @Nullable Generation clusterToKeep() {
        List<Generation> byAge = site.oracle.generations();
        return site.nodes(node -> node.generation != null).stream()
                .max(Comparator.comparing(Node::canCommit)
                        .thenComparing(node -> node.serving() != null)
                        .thenComparing(node -> keepsOldCluster && hasRivalSuccessor(node))
                        .thenComparingInt(node -> byAge.indexOf(node.generation)))
                .map(node -> node.generation)
                .orElse(null);
    }

    private static boolean hasRivalSuccessor(Node node) {
        Generation own = Objects.requireNonNull(node.generation);
        return node.shownRivals.keySet().stream().anyMatch(rival -> rival.recoveredFrom(own) != null);
    }

    /**
     * Recovers the best survivor, or restores the backup if there is none. All other machines rejoin with empty
     * directories.
     */
    private void recover(List<Node> survivors) {
        List<Node> all = site.nodes();
        all.forEach(Node::stop);
        Node best = commands.bestOf(survivors);
        Node first = best == null ? all.get(0) : best;
        if (best == null) {
            commands.restore(first);
        } else {
            commands.recover(first);
        }
        site.nodes(node -> node != first).forEach(commands::rejoin);
    }

    private void remedy(Node node) {
        Throwable failure = node.failure;
        boolean hasTimedOut = site.world.nowNanos() - node.startedNanos > JOIN_TIMEOUTS * site.electionTimeoutNanos;
        boolean hasFailedToJoin = node.status == null && (failure != null || hasTimedOut);
        boolean isAdvisedToRejoin = failure != null && MemberRemedy.of(failure) == MemberRemedy.REJOIN;
        if (hasFailedToJoin || isAdvisedToRejoin) {
            commands.rejoin(node);
        } else {
            node.start();
        }
    }
}
