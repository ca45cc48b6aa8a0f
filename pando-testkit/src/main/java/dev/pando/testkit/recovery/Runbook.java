package dev.pando.testkit.recovery;

import dev.pando.Roster;
import dev.pando.internal.MemberRemedy;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@code AWayOut}. After the faults have ended, it follows each failure's {@link MemberRemedy} and the recovery
 * page, until all machines serve one cluster. It recovers a cluster only if that has lost its majority.
 */
public final class Runbook {
    private static final int MAX_ROUNDS = 12;
    private static final int ROUND_TIMEOUTS = 8;
    private static final int JOIN_TIMEOUTS = 20;

    private final Site site;
    private final Commands commands;
    private final Callers callers;
    private final LongConsumer pass;

    /** @param pass advances virtual time by some nanoseconds */
    public Runbook(Site site, ClusterOperator operator, Callers callers, LongConsumer pass) {
        this.site = site;
        this.commands = operator.commands;
        this.callers = callers;
        this.pass = pass;
    }

    public void follow() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            CompletableFuture<@Nullable Throwable> probe = new CompletableFuture<@Nullable Throwable>();
            CompletableFuture<?> unused = callers.probe()
                    .whenComplete((done, failure) -> probe.complete(failure == null ? null : failure.getCause()));
            for (int i = 0; i < ROUND_TIMEOUTS; i++) {
                pass.accept(site.electionTimeoutNanos);
                if (probe.isDone() && probe.join() == null && isHealthy()) {
                    return;
                }
            }
            step(probe.getNow(null));
        }
        throw OperatorCheck.A_WAY_OUT.violation("the remedies did not lead to a healthy cluster: " + site.describe());
    }

    private boolean isHealthy() {
        int size = site.addresses().size();
        List<Node> healthy = site.nodes(node -> {
            LocalMember member = node.serving();
            return member != null
                    && member.readiness().isReady()
                    && member.roster().voters().size() == size;
        });
        return healthy.size() == size
                && site.membersOf(healthy.get(0).generation).size() == size;
    }

    private void step(@Nullable Throwable clientFailure) {
        Generation kept = clusterToKeep();
        List<Node> members = kept == null ? List.of() : site.membersOf(kept);
        List<Node> working = members.stream()
                .filter(node -> node.canCommit() || canBeElected(node))
                .toList();
        if (kept == null || kept.isCompromised || working.isEmpty()) {
            recover(members);
            return;
        }
        if (clientFailure != null && MemberRemedy.of(clientFailure) == MemberRemedy.CHOOSE_CLUSTER) {
            site.reached.reached(Situation.CLUSTER_CHOSEN);
            site.nodes(node -> node.generation != null && node.generation != kept)
                    .forEach(commands::rejoin);
        }
        Node best = Collections.max(
                working, Comparator.comparing(Node::canCommit).thenComparing(node -> !node.machine.isWitness()));
        commands.endHalts(Objects.requireNonNull(best.serving()));
        commands.removeAbsent(best);
        site.nodes(node -> node.serving() == null).forEach(this::remedy);
    }

    /** A majority in an outdated configuration does not count: a voter with a later one rejects this member's log. */
    private boolean canBeElected(Node node) {
        if (!site.hasMajority(node, site.world.nowNanos())) {
            return false;
        }
        Roster own = Objects.requireNonNull(node.serving()).roster();
        long votes = site.membersOf(node.generation).stream()
                .flatMap(each -> Stream.ofNullable(each.serving()))
                .filter(voter -> own.voters().contains(voter.self()))
                .filter(voter -> voter.roster().index() <= own.index())
                .count();
        return votes > own.voters().size() / 2;
    }

    /** Prefers a cluster that works, then one that runs, and among equals the newest. */
    private @Nullable Generation clusterToKeep() {
        List<Generation> byAge = site.oracle.generations();
        return site.nodes(node -> node.generation != null).stream()
                .max(Comparator.comparing(Node::canCommit)
                        .thenComparing(node -> node.serving() != null)
                        .thenComparingInt(node -> byAge.indexOf(node.generation)))
                .map(node -> node.generation)
                .orElse(null);
    }

    private void recover(List<Node> survivors) {
        List<Node> all = site.nodes(node -> true);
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
        if (hasFailedToJoin || (failure != null && MemberRemedy.of(failure) == MemberRemedy.REJOIN)) {
            commands.rejoin(node);
        } else {
            node.start();
        }
    }
}
