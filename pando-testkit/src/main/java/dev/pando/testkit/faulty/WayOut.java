package dev.pando.testkit.faulty;

import dev.pando.Consistency;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.internal.MemberRemedy;
import dev.pando.internal.format.Remedy;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Checks {@code AWayOut}. After the faults have ended, it follows the remedy of each halt and failure, until every
 * machine runs a ready voter and all serve the same state.
 */
public final class WayOut {
    private static final int MAX_ROUNDS = 16;
    private static final int RESTORE_ROUND = 10;
    private static final int ROUND_TIMEOUTS = 4;

    private final Deployment deployment;
    private final Site site;
    private final Procedures procedures;
    private final Traffic traffic;
    private final LongConsumer pass;
    private final int soundRelease;

    /** @param pass advances virtual time by some nanoseconds */
    public WayOut(Deployment deployment, AppOperator operator, Traffic traffic, LongConsumer pass) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.procedures = operator.procedures;
        this.traffic = traffic;
        this.pass = pass;
        this.soundRelease = deployment.publishSoundRelease();
    }

    public void follow() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            for (int i = 0; i < ROUND_TIMEOUTS; i++) {
                List<CompletableFuture<Boolean>> probes = areAllReady() ? probe() : List.of();
                pass.accept(site.electionTimeoutNanos);
                if (!probes.isEmpty() && probes.stream().allMatch(probe -> probe.getNow(false)) && areAllReady()) {
                    return;
                }
            }
            step(round);
        }
        throw OperatorCheck.A_WAY_OUT.violation("the remedies did not lead to a healthy cluster: " + site.describe());
    }

    private boolean areAllReady() {
        return site.nodes().stream()
                .allMatch(node -> HealthChecks.isReady(node) && HealthChecks.hasAllVoters(node, site));
    }

    /** Writes to each ledger, and then compares it on all members. */
    private List<CompletableFuture<Boolean>> probe() {
        Node first = site.nodes().get(0);
        return HealthChecks.machines(Objects.requireNonNull(first.serving())).stream()
                .filter(machine -> !machine.state().equals("retired"))
                .map(machine -> traffic.submit(first, machine.name(), Command.Kind.REPORT, 0)
                        .thenCompose(result -> isServedByAll(machine.name(), result))
                        .exceptionally(failure -> false))
                .toList();
    }

    private CompletableFuture<Boolean> isServedByAll(String ledger, Statement expected) {
        CompletableFuture<Boolean> all =
                CompletableFuture.completedFuture(expected.error() == 0 || deployment.divergence.mayHavePrevailed());
        for (Node node : site.nodes()) {
            all = all.thenCombine(
                    traffic.read(node, ledger, Consistency.LINEARIZABLE),
                    (soFar, read) -> soFar && read.equals(expected));
        }
        return all;
    }

    private void step(int round) {
        if (round == RESTORE_ROUND && deployment.divergence.mayHavePrevailed()) {
            site.nodes().forEach(node -> deployment.install(node, soundRelease));
            procedures.restore(site.nodes().get(0)); // no majority has the right state
            return;
        }
        if (round > 0 && areAllReady()) {
            finishUpgrade();
        }
        procedures.removeAbsent();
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
        boolean areMixed = site.nodes().stream()
                        .map(node -> deployment.process(node).release)
                        .distinct()
                        .count()
                > 1;
        if (areMixed) {
            site.nodes(node -> deployment.process(node).release != soundRelease)
                    .forEach(node -> procedures.deploy(node, soundRelease));
        }
    }

    private void bringBack(Node node) {
        Throwable failure = node.failure;
        deployment.install(node, soundRelease);
        if (failure != null && MemberRemedy.of(failure) == MemberRemedy.REJOIN) {
            procedures.replace(node);
        } else {
            node.start();
        }
    }

    /** If all members offer a skip or a postponement, that alone must end the halt. A diverged member heals itself. */
    private void followRemedy(Node node, MachineStatus halt) {
        Remedy remedy = Remedy.ofText(halt.remedy());
        boolean isShared = site.nodes().stream().allMatch(each -> isHaltedAlike(each, halt));
        if (isShared && (remedy == Remedy.SKIP || remedy == Remedy.AWAIT_SNAPSHOT_OR_SKIP)) {
            procedures.skip(node, halt.haltedIndex());
        } else if (isShared && remedy == Remedy.POSTPONE_DEADLINE) {
            procedures.postponeDeadline(node, halt.haltedIndex(), Duration.ofHours(1));
        } else if (remedy != Remedy.AWAIT_SNAPSHOT && remedy != Remedy.AWAIT_SNAPSHOT_OR_SKIP) {
            procedures.deploy(node, soundRelease);
        }
    }

    private static boolean isHaltedAlike(Node node, MachineStatus halt) {
        return HealthChecks.halts(node).stream()
                .anyMatch(own ->
                        own.haltedIndex() == halt.haltedIndex() && own.remedy().equals(halt.remedy()));
    }
}
