package dev.pando.campaigns.faulty;

import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.MachinesStatus;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.Readiness;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.internal.MemberRemedy;
import dev.pando.internal.format.MachineState;
import dev.pando.internal.format.Remedy;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.ResultsFiles;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks that Pando halts a state machine, or stops a member, only for a cause.
 *
 * <p>A halted state machine applies no more commands, and its status names a {@link Remedy}. The run polls every member
 * through {@link #observe}, on the simulation's thread. This class compares each new halt or failure with the
 * misbehaviour that the member's {@link AppProcess} has recorded. Other classes use the static methods to read a
 * member's health.
 */
public final class HealthChecks {
    private final Deployment deployment;
    private final Site site;
    private final StallChecks stalls;

    /** The halts of each node at the previous poll. */
    private final Map<Node, List<MachineStatus>> lastHalts = new HashMap<>();

    /** The latest failure of each node that has been checked. */
    private final Map<Node, Throwable> lastFailures = new HashMap<>();

    public HealthChecks(Deployment deployment) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.stalls = new StallChecks(deployment);
    }

    /** Returns the halted state machines of a node's member, which may still be joining. */
    static List<MachineStatus> halts(Node node) {
        LocalMember member = node.machine.member();
        if (member == null || member.readiness().state() != Readiness.State.HALTED) {
            return List.of();
        }
        return machines(member).stream()
                .filter(machine -> MachineState.HALTED.matches(machine.state()))
                .toList();
    }

    static List<MachineStatus> machines(LocalMember member) {
        return member.briefStatus().machines().map(MachinesStatus::details).orElse(List.of());
    }

    /** Returns the active version of the main ledger, as a node's member knows it; 0 if there is no member. */
    static int activeVersion(Node node) {
        return Stream.ofNullable(node.serving())
                .flatMap(member -> machines(member).stream())
                .filter(machine -> machine.name().equals(Ledger.MAIN))
                .mapToInt(machine -> machine.versions().active())
                .sum();
    }

    static boolean isReady(Node node) {
        LocalMember member = node.serving();
        return member != null && member.readiness().isReady();
    }

    /** Returns whether a node's member serves, is a voter, and lists as many voters as there are nodes. */
    static boolean hasAllVoters(Node node, Site site) {
        LocalMember member = node.serving();
        return member != null
                && member.roster().voters().size() == site.nodes().size()
                && member.roster().voters().contains(member.self());
    }

    /** Looks at every member. Call it after each slice of virtual time. */
    public void observe() {
        deployment.alarms.observe();
        for (Node node : deployment.nodes()) {
            checkNewHalts(node);
            checkFailure(node);
            stalls.observe(node);
            boolean hadNoRecentFault = site.isCalmSince(site.world.nowNanos() - site.electionTimeoutNanos);
            if (isReady(node) && hadNoRecentFault) {
                deployment.divergence.noteNoSnapshotInFlight(node);
            }
        }
    }

    private void checkNewHalts(Node node) {
        List<MachineStatus> halts = halts(node);
        List<MachineStatus> alreadyChecked = lastHalts.getOrDefault(node, List.of());
        for (MachineStatus halt : halts) {
            if (!alreadyChecked.contains(halt)) {
                checkHalt(node, halt);
            }
        }
        lastHalts.put(node, halts);
    }

    private void checkHalt(Node node, MachineStatus halt) {
        site.note(node, "has halted: " + halt.trouble());
        site.reached.reached(Situation.MACHINES_HALTED);
        AppProcess process = deployment.process(node);
        Remedy remedy = Remedy.ofText(halt.remedy());
        boolean hasCause = switch (remedy) {
            case AWAIT_SNAPSHOT ->
                process.wasCorrupted(halt.name()) || deployment.alarms.wasReplaced(node.machine.member());
            case REPLACE_STATE -> {
                boolean isVoter = node.serving() != null; // a member serves once its join has completed
                yield deployment.divergence.canBeOutvoted(node, halt.name(), isVoter);
            }
            case AWAIT_SNAPSHOT_OR_SKIP -> deployment.skips.hasAnyRequest();
            case RESTART -> process.hasCauseToHalt(halt.name()) || process.isOutdated();
            default -> process.hasCauseToHalt(halt.name());
        };
        boolean hasChangedResult = ResultsFiles.isChangedResult(halt) && deployment.divergence.hasBegun();
        if (!hasCause && !hasChangedResult) {
            fail(node, "has halted: " + halt.trouble());
        }
        if (remedy == Remedy.REPLACE_STATE) {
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
