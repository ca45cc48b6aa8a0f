package dev.pando.testkit.faulty;

import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.Readiness;
import dev.pando.internal.MemberRemedy;
import dev.pando.internal.format.Remedy;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import dev.pando.testkit.situation.Situation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares what each member reports about its health with what its application has done. */
public final class HealthChecks {
    private final Deployment deployment;
    private final Site site;
    private final StallChecks stalls;

    /** The halts of each machine at the last look. */
    private final Map<Node, List<MachineStatus>> lastHalts = new HashMap<>();

    /** The latest failure of each machine that has been checked. */
    private final Map<Node, Throwable> lastFailures = new HashMap<>();

    public HealthChecks(Deployment deployment) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.stalls = new StallChecks(deployment);
    }

    /** Returns the halted state machines of a machine's member, which may still be joining. */
    static List<MachineStatus> halts(Node node) {
        LocalMember member = node.machine.member();
        if (member == null || member.readiness().state() != Readiness.State.HALTED) {
            return List.of();
        }
        return machines(member).stream()
                .filter(machine -> machine.state().equals("halted"))
                .toList();
    }

    static List<MachineStatus> machines(LocalMember member) {
        return member.status().machines().map(MachinesStatus::details).orElse(List.of());
    }

    static boolean isReady(Node node) {
        LocalMember member = node.serving();
        return member != null && member.readiness().isReady();
    }

    /** Returns whether a member serves, and lists a voter for every machine. */
    static boolean hasAllVoters(Node node, Site site) {
        LocalMember member = node.serving();
        return member != null
                && member.roster().voters().size() == site.nodes().size()
                && member.roster().voters().contains(member.self());
    }

    /** Looks at every member. Call it after each slice of virtual time. */
    public void observe() {
        for (Node node : site.nodes()) {
            List<MachineStatus> halts = halts(node);
            List<MachineStatus> before = lastHalts.getOrDefault(node, List.of());
            halts.stream().filter(halt -> !before.contains(halt)).forEach(halt -> checkHalt(node, halt));
            lastHalts.put(node, halts);
            checkFailure(node);
            stalls.observe(node);
            if (isReady(node) && site.isCalmSince(site.world.nowNanos() - site.electionTimeoutNanos)) {
                deployment.divergence.settled(node);
            }
        }
    }

    private void checkHalt(Node node, MachineStatus halt) {
        site.note(node, "has halted: " + halt.trouble());
        site.reached.reached(Situation.MACHINES_HALTED);
        AppProcess process = deployment.process(node);
        Remedy remedy = Remedy.ofText(halt.remedy());
        if (remedy == Remedy.AWAIT_SNAPSHOT && process.wasCorrupted(halt.name())) {
            return; // a corrupt store has the same remedy as a divergence
        }
        boolean hasCause =
                switch (remedy) {
                    case AWAIT_SNAPSHOT ->
                        deployment.divergence.canBeOutvoted(node, halt.name(), node.serving() != null);
                    case AWAIT_SNAPSHOT_OR_SKIP -> deployment.skips.hasAnyRequest();
                    case RESTART -> process.hasCauseToHalt(halt.name()) || process.isOutdated();
                    default -> process.hasCauseToHalt(halt.name());
                };
        if (!hasCause) {
            fail(node, "has halted: " + halt.trouble());
        }
        if (remedy == Remedy.AWAIT_SNAPSHOT) {
            deployment.divergence.reported(node, halt.name());
        }
    }

    /** A process may end because its factory or its join fails, its member was replaced, or its code is too old. */
    private void checkFailure(Node node) {
        Throwable failure = node.failure;
        if (failure == null || failure.equals(lastFailures.get(node))) {
            return;
        }
        lastFailures.put(node, failure);
        AppProcess process = deployment.process(node);
        boolean hasCause = process.hasFailedToStart()
                || failure instanceof JoinException
                || MemberRemedy.of(failure) == MemberRemedy.REJOIN;
        if (failure instanceof InvalidDataException && process.isOutdated()) {
            site.reached.reached(Situation.OLD_CODE_REJECTED);
        } else if (!hasCause) {
            fail(node, "has stopped: " + failure);
        }
    }

    private void fail(Node node, String detail) {
        site.violated(OperatorCheck.NO_FALSE_HALT.violation(node + " gave no cause, but " + detail));
    }
}
