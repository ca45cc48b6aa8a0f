package dev.pando.campaigns.faulty;

import dev.pando.campaigns.recovery.Commands;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.ResultsFiles;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What the simulated operator can do to the cluster, such as restart a member, skip a command or restore a backup.
 *
 * <p>Some procedures lose data on purpose. They inform the checks, which then accept that loss. A request to a node
 * without a serving member does nothing. {@link AppOperator} and {@link WayOut} call this class on the simulation's
 * thread, and no method waits for the outcome.
 */
final class Procedures {
    private final Deployment deployment;
    private final Site site;
    private final Traffic traffic;
    private final Commands commands;
    private final SimulatedMachine backupMachine;
    private final SeededRandom random;

    /** The last log index in the latest backup. */
    private long backupIndex;

    /** The wrong states that Pando had detected when that backup began. See {@link DivergenceChecks}. */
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

    /** Restarts a member without its recorded results. */
    void acceptChangedResults(Node node) {
        site.note(node, "is restarted without its recorded results");
        node.stop();
        ResultsFiles.delete(node.machine);
        node.start();
    }

    /** Asks the cluster to skip the command at which a state machine has halted. */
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

    /** Asks the member on one node to replace the state of any member. */
    void replaceState(Node via, MemberId target) {
        LocalMember member = via.serving();
        if (member != null) {
            site.note(via, "is asked to replace the state of member " + target.brief());
            CompletableFuture<Void> outcome = member.replaceStateAsync(target);
            deployment.alarms.requested(target, outcome);
            noteOutcome(via, outcome, () -> site.reached.reached(Situation.STATE_REPLACED));
        }
    }

    void dismissAlarm(Node via) {
        LocalMember member = via.serving();
        if (member != null) {
            site.note(via, "is asked to dismiss the alarm");
            boolean hasAlarm = !member.briefStatus().alarms().isEmpty();
            CompletableFuture<Void> outcome = member.dismissAlarmAsync();
            deployment.alarms.requested(/* member= */ null, outcome);
            noteOutcome(via, outcome, () -> site.reached.reachedIf(hasAlarm, Situation.DISPUTE_DISMISSED));
        }
    }

    private void noteOutcome(Node via, CompletableFuture<Void> outcome, Runnable onSuccess) {
        CompletableFuture<?> unused = outcome.whenComplete((done, failure) -> {
            site.note(via, failure == null ? "has done what it was asked" : "reports: " + failure.getMessage());
            if (failure == null) {
                onSuccess.run();
            }
        });
    }

    void retireSpare(Node node) {
        LocalMember member = node.serving();
        if (member != null) {
            CompletableFuture<Void> outcome = member.retireAsync(Ledger.SPARE);
            deployment.alarms.requested(/* member= */ null, outcome);
            noteOutcome(node, outcome, () -> site.reached.reached(Situation.MACHINE_RETIRED));
        }
    }

    void compact(Node node) {
        LocalMember member = node.serving();
        if (member != null) {
            site.note(node, "is asked to compact its log");
            CompletableFuture<?> unused = member.compactAsync();
        }
    }

    /** Transfers the leadership to a node. */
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

    /** Deletes a node's data, and joins the node as a new member. */
    void replace(Node node) {
        if (deployment.isCorrect()) {
            deployment.install(node, deployment.latestRelease()); // an older release may be rejected
        }
        deployment.alarms.intervened();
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
        Set<Integer> knownErrors = deployment.divergence.knownErrors();
        SeededRandom clientRandom = random.split();
        LocalMember source = Objects.requireNonNull(node.serving());
        BackupClient.start(backupMachine, clientRandom, source, backup -> {
            site.note(node, "was the first choice for a backup up to entry " + backup.lastIndex());
            commands.keepBackup(backup.bytes(), backup.cluster(), backup.lastIndex());
            backupIndex = backup.lastIndex();
            knownAtBackup = knownErrors;
        });
    }

    /** Replaces the cluster by one from the latest backup. */
    void restore(Node first) {
        stopAll();
        if (deployment.isCorrect()) {
            deployment.install(first, deployment.latestRelease()); // the backup may need that release's version
        }
        deployment.results.restored(backupIndex);
        deployment.skips.restored(backupIndex);
        deployment.divergence.wiped(first);
        deployment.divergence.restoring(first, knownAtBackup);
        commands.restore(first);
        joinOthers(first);
    }

    /** Replaces the cluster by one that is recovered from the latest log. If that fails, restarts the old cluster. */
    void recover() {
        stopAll();
        Node best = commands.bestOf(site.nodes());
        if (best == null) {
            startAll();
            return;
        }
        boolean isRecovered = commands.recover(best);
        if (isRecovered) {
            joinOthers(best);
        } else {
            startAll();
        }
    }

    private void startAll() {
        site.nodes().forEach(Node::start);
    }

    private void stopAll() {
        traffic.closeClient();
        backupMachine.kill();
        site.nodes().forEach(Node::stop);
    }

    private void joinOthers(Node first) {
        deployment.alarms.bootstrapped();
        deployment.divergence.bootstrapped(first);
        site.nodes(node -> node != first).forEach(this::replace);
    }
}
