package dev.pando.campaigns.faulty;

import dev.pando.Alarm;
import dev.pando.Consistency;
import dev.pando.JoinException;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import dev.pando.internal.MemberRemedy;
import dev.pando.internal.format.MachineState;
import dev.pando.internal.format.Remedy;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.world.ResultsFiles;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an operator who follows Pando's advice ends up with a healthy cluster ({@link OperatorCheck#A_WAY_OUT}).
 *
 * <p>When the faults of a run end, members may be down, and state machines may be halted. The status of each halt names
 * a {@link Remedy}. This class works in rounds: it waits for the cluster to become healthy, and otherwise follows the
 * remedies. The cluster is healthy if every node runs a ready voter, no alarm stands, and all serve the same state.
 * Runs on the simulation's thread.
 */
public final class WayOut {
    private static final int MAX_ROUNDS = 16;

    /** The round in which the operator resorts to the backup, if a wrong state may have reached a majority. */
    private static final int RESTORE_ROUND = 10;

    private static final int FAULTY_PER_MILLE = 600;
    private static final int ELECTION_TIMEOUTS_PER_ROUND = 4;

    private final Deployment deployment;
    private final Site site;
    private final Procedures procedures;
    private final Rollouts rollouts;
    private final Traffic traffic;
    private final LongConsumer pass;

    /** The release of the application that fixes all defects. */
    private int soundRelease;

    /** @param pass advances virtual time by some nanoseconds */
    public WayOut(Deployment deployment, AppOperator operator, Traffic traffic, LongConsumer pass) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.procedures = operator.procedures;
        this.rollouts = operator.rollouts;
        this.traffic = traffic;
        this.pass = pass;
    }

    public void follow() {
        repair();
        if (deployment.isAboutRollouts && !deployment.divergence.mayHavePrevailed()) {
            rollOutLastRelease();
            repair();
        }
    }

    /** The checks follow one wrong member in a run, so the release is faulty only if there has been none. */
    private void rollOutLastRelease() {
        SeededRandom random = site.world.newRandom("last rollout");
        boolean isFaulty = random.happens(FAULTY_PER_MILLE) && !deployment.divergence.hasBegun();
        if (!isFaulty) {
            rollouts.checkFinishes(random, pass);
            return;
        }
        for (Command.Kind kind : List.of(Command.Kind.REPORT, Command.Kind.DEPOSIT, Command.Kind.REPORT)) {
            CompletableFuture<?> unused =
                    traffic.submit(deployment.nodes().get(0), Ledger.MAIN, kind, Command.NO_MACHINES);
        }
        pass.accept(site.electionTimeoutNanos);
        rollouts.rollOutFaultyRelease(random, pass);
    }

    private void repair() {
        soundRelease = deployment.publishSoundRelease();
        for (int round = 0; round < MAX_ROUNDS; round++) {
            boolean isHealthy = awaitHealthy();
            if (isHealthy) {
                return;
            }
            followRemedies(round);
        }
        throw OperatorCheck.A_WAY_OUT.violation("the remedies did not lead to a healthy cluster: " + site.describe());
    }

    /** Advances time by up to one round, and returns whether the cluster has proved healthy. */
    private boolean awaitHealthy() {
        for (int i = 0; i < ELECTION_TIMEOUTS_PER_ROUND; i++) {
            List<CompletableFuture<Boolean>> probes = List.of();
            if (areAllReady()) {
                probes = probeLedgers();
            }
            pass.accept(site.electionTimeoutNanos);
            boolean haveProbesPassed = !probes.isEmpty() && probes.stream().allMatch(probe -> probe.getNow(false));
            if (haveProbesPassed && areAllReady()) {
                return true;
            }
        }
        return false;
    }

    private boolean areAllReady() {
        return deployment.alarms.shown().isEmpty()
                && site.nodes().stream()
                        .allMatch(node -> HealthChecks.isReady(node) && HealthChecks.hasAllVoters(node, site));
    }

    /** Writes to each ledger, and then compares it on all members. */
    private List<CompletableFuture<Boolean>> probeLedgers() {
        Node first = deployment.nodes().get(0);
        List<CompletableFuture<Boolean>> probes = new ArrayList<>();
        for (MachineStatus ledger : HealthChecks.machines(Objects.requireNonNull(first.serving()))) {
            if (!MachineState.RETIRED.matches(ledger.state())) {
                CompletableFuture<Boolean> probe = probeLedger(first, ledger.name());
                probes.add(probe);
            }
        }
        return probes;
    }

    private CompletableFuture<Boolean> probeLedger(Node via, String ledger) {
        return traffic.submit(via, ledger, Command.Kind.REPORT, Command.NO_MACHINES)
                .thenCompose(result -> isServedByAll(ledger, result))
                .exceptionally(failure -> false);
    }

    private CompletableFuture<Boolean> isServedByAll(String ledger, Statement expected) {
        boolean isAcceptable = expected.error() == Statement.NO_ERROR || deployment.divergence.mayHavePrevailed();
        CompletableFuture<Boolean> allAgree = CompletableFuture.completedFuture(isAcceptable);
        for (Node node : deployment.nodes()) {
            CompletableFuture<Statement> read = traffic.read(node, ledger, Consistency.LINEARIZABLE);
            allAgree = allAgree.thenCombine(read, (agreeSoFar, actual) -> agreeSoFar && actual.equals(expected));
        }
        return allAgree;
    }

    private void followRemedies(int round) {
        if (round == RESTORE_ROUND && deployment.divergence.mayHavePrevailed()) {
            site.nodes().forEach(node -> deployment.install(node, soundRelease));
            procedures.restore(site.nodes().get(0)); // no majority has the right state
            return;
        }
        if (round > 0 && areAllReady()) {
            finishUpgrade();
        }
        procedures.removeAbsent();
        settleAlarms();
        for (Node node : site.nodes()) {
            if (node.machine.isUp()) {
                HealthChecks.halts(node).forEach(halt -> followRemedy(node, halt));
            } else {
                bringBack(node);
            }
        }
    }

    /** Members whose releases differ may not compare their results, so a divergence can last as long as an upgrade. */
    private void finishUpgrade() {
        long runningReleases = deployment.nodes().stream()
                .map(node -> deployment.process(node).release)
                .distinct()
                .count();
        if (runningReleases > 1) {
            unfixedNodes().forEach(node -> procedures.deploy(node, soundRelease));
        }
    }

    private List<Node> unfixedNodes() {
        return deployment.nodes().stream()
                .filter(node -> deployment.process(node).release < soundRelease)
                .toList();
    }

    /** Deploys the fix in one round, and replaces the wrong states in the next. */
    private void settleAlarms() {
        List<Alarm> alarms = deployment.alarms.shown();
        List<Node> serving = deployment.serving();
        List<Node> unfixed = unfixedNodes();
        if (alarms.isEmpty() || serving.isEmpty()) {
            return;
        }
        if (unfixed.isEmpty()) {
            wrongMembers(alarms).forEach(member -> procedures.replaceState(serving.get(0), member));
        } else {
            unfixed.forEach(node -> procedures.deploy(node, soundRelease));
        }
    }

    /**
     * Returns the members whose state to replace next. In a dispute, that is the victim before any other, because its
     * state may otherwise be copied. If the right state may be lost, the leader's state wins.
     */
    private List<MemberId> wrongMembers(List<Alarm> alarms) {
        List<MemberId> named = alarms.stream()
                .flatMap(alarm -> alarm.members().stream())
                .distinct()
                .toList();
        MemberId victim = idOf(Objects.requireNonNull(deployment.divergence.victim()).machine);
        if (victim != null && named.contains(victim) && !deployment.divergence.mayHavePrevailed()) {
            return List.of(victim);
        }
        MemberId leader = idOf(site.leader());
        return named.stream().filter(member -> !member.equals(leader)).toList();
    }

    private static @Nullable MemberId idOf(@Nullable SimulatedMachine machine) {
        LocalMember member = machine == null ? null : machine.member();
        return member == null ? null : member.self().id();
    }

    private void bringBack(Node node) {
        Throwable failure = node.failure;
        deployment.install(node, soundRelease);
        boolean hasDivergedInJoin =
                failure instanceof JoinException && Failures.messageOf(failure).contains("has diverged,");
        if (hasDivergedInJoin || (failure != null && MemberRemedy.of(failure) == MemberRemedy.REJOIN)) {
            procedures.replace(node);
        } else {
            node.start();
        }
    }

    /**
     * If all members have the same halt and offer a skip or a postponement, that operation alone must end the halt.
     * Otherwise, a member that awaits a snapshot must recover without help, {@link #settleAlarms} looks after an
     * outvoted member, and any other member gets the fixed release.
     */
    private void followRemedy(Node node, MachineStatus halt) {
        Remedy remedy = Remedy.ofText(halt.remedy());
        boolean areAllHaltedAlike = site.nodes().stream().allMatch(other -> isHaltedAlike(other, halt));
        boolean offersSkip = remedy == Remedy.SKIP || remedy == Remedy.AWAIT_SNAPSHOT_OR_SKIP;
        boolean awaitsSnapshot = remedy == Remedy.AWAIT_SNAPSHOT || remedy == Remedy.AWAIT_SNAPSHOT_OR_SKIP;
        if (areAllHaltedAlike && offersSkip) {
            procedures.skip(node, halt.haltedIndex());
        } else if (areAllHaltedAlike && remedy == Remedy.POSTPONE_DEADLINE) {
            procedures.postponeDeadline(node, halt.haltedIndex(), Duration.ofHours(1));
        } else if (remedy == Remedy.AWAIT_SNAPSHOT && hasLostItsSource(node)) {
            procedures.restart(node); // gives up the replacement
        } else if (ResultsFiles.isChangedResult(halt)
                && !awaitsSnapshot
                && !unfixedNodes().contains(node)) {
            procedures.acceptChangedResults(node); // the recorded results were the wrong ones
        } else if (!awaitsSnapshot && remedy != Remedy.REPLACE_STATE) {
            procedures.deploy(node, soundRelease);
        }
    }

    /** Returns whether a member leads although its state is being replaced, so that there is no state to copy. */
    private boolean hasLostItsSource(Node node) {
        return site.leader() == node.machine && deployment.alarms.wasReplaced(node.serving());
    }

    private static boolean isHaltedAlike(Node node, MachineStatus halt) {
        return HealthChecks.halts(node).stream()
                .anyMatch(own ->
                        own.haltedIndex() == halt.haltedIndex() && own.remedy().equals(halt.remedy()));
    }
}
