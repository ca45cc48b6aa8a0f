package dev.pando.testkit.faulty;

import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.recovery.Commands;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The operator's procedures. Each informs the checks of what the operator has agreed to lose. */
final class Procedures {
    private final Deployment deployment;
    private final Site site;
    private final Traffic traffic;
    private final Commands commands;
    private final SimulatedMachine backupMachine;
    private final SeededRandom random;

    /** The last index of the latest backup, and the errors that were known when it began. */
    private long backupIndex;

    private Set<Integer> knownAtBackup = Set.of();

    Procedures(Deployment deployment, Traffic traffic) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.traffic = traffic;
        this.commands = new Commands(site);
        this.backupMachine = site.newClientMachine();
        this.random = site.world.newRandom("backups");
    }

    void restart(Node node) {
        site.note(node, "is restarted");
        node.stop();
        node.start();
    }

    void deploy(Node node, int release) {
        deployment.install(node, release);
        restart(node);
    }

    void skip(Node node, long index) {
        LocalMember member = node.serving();
        if (member == null) {
            return;
        }
        site.note(node, "is asked to skip entry " + index);
        try {
            CompletableFuture<Void> outcome = member.skipAsync(index);
            deployment.skips.requested(index, outcome);
            CompletableFuture<?> unused = outcome.whenComplete((done, failure) -> skipEnded(node, index, failure));
        } catch (IllegalArgumentException e) {
            skipEnded(node, index, e);
        }
    }

    private void skipEnded(Node node, long index, @Nullable Throwable failure) {
        site.note(node, failure == null ? "has skipped entry " + index : "reports: " + failure.getMessage());
        site.reached.reachedIf(failure != null, Situation.SKIP_REJECTED);
    }

    void postponeDeadline(Node node, long index, Duration delay) {
        LocalMember member = node.serving();
        if (member == null) {
            return;
        }
        site.note(node, "is asked to postpone the deadline at entry " + index + " by " + delay);
        deployment.skips.postponementRequested();
        try {
            CompletableFuture<?> unused = member.postponeDeadlineAsync(index, delay)
                    .whenComplete((done, failure) -> postponementEnded(node, failure));
        } catch (IllegalArgumentException e) {
            postponementEnded(node, e);
        }
    }

    private void postponementEnded(Node node, @Nullable Throwable failure) {
        site.note(node, failure == null ? "has postponed the deadline" : "reports: " + failure.getMessage());
        site.reached.reachedIf(failure == null, Situation.DEADLINE_POSTPONED);
    }

    void retireSpare(Node node) {
        LocalMember member = node.serving();
        if (member != null) {
            CompletableFuture<?> unused =
                    member.retireAsync(Ledger.SPARE).thenRun(() -> site.reached.reached(Situation.MACHINE_RETIRED));
        }
    }

    void compact(Node node) {
        LocalMember member = node.serving();
        if (member != null) {
            site.note(node, "is asked to compact its log");
            CompletableFuture<?> unused = member.compactAsync();
        }
    }

    void lead(Node node) {
        LocalMember member = node.serving();
        if (member != null) {
            CompletableFuture<?> unused =
                    member.transferLeadershipAsync(member.self().id());
        }
    }

    /** Returns whether all other machines are voters, and form a majority without this one. */
    boolean canReplace(Node node) {
        List<Node> others = site.nodes(other -> other != node);
        return others.size() >= 2
                && others.stream().allMatch(other -> other.canCommit() && HealthChecks.hasAllVoters(other, site));
    }

    void replace(Node node) {
        deployment.divergence.wiped(node);
        site.reached.reached(Situation.MEMBER_WIPED);
        commands.rejoin(node);
    }

    /** Removes the members whose data is gone, if every machine runs a member. */
    void removeAbsent() {
        if (site.nodes(node -> node.machine.member() == null).isEmpty()) {
            site.nodes(Node::canCommit).stream().findFirst().ifPresent(commands::removeAbsent);
        }
    }

    void backUp(Node node) {
        if (!node.canCommit()) {
            return;
        }
        Set<Integer> known = deployment.divergence.known();
        BackupClient.start(backupMachine, random.split(), Objects.requireNonNull(node.serving()), backup -> {
            site.note(node, "was the first choice for a backup up to entry " + backup.lastIndex());
            commands.keepBackup(backup.bytes(), backup.cluster(), backup.lastIndex());
            backupIndex = backup.lastIndex();
            knownAtBackup = known;
        });
    }

    /** Replaces the cluster by one from the latest backup. */
    void restore(Node first) {
        stopAll();
        deployment.results.restored(backupIndex);
        deployment.skips.restored(backupIndex);
        deployment.divergence.wiped(first);
        deployment.divergence.restoring(first, knownAtBackup);
        commands.restore(first);
        joinOthers(first);
    }

    /** Replaces the cluster by one that is recovered from the latest log. */
    void recover() {
        stopAll();
        Node best = commands.bestOf(site.nodes());
        boolean isRecovered = best != null && commands.recover(best);
        if (best != null && isRecovered) {
            joinOthers(best);
        } else {
            site.nodes().forEach(Node::start);
        }
    }

    private void stopAll() {
        traffic.closeClient();
        backupMachine.kill();
        site.nodes().forEach(Node::stop);
    }

    private void joinOthers(Node first) {
        deployment.divergence.bootstrapped(first);
        site.nodes(node -> node != first).forEach(this::replace);
    }
}
