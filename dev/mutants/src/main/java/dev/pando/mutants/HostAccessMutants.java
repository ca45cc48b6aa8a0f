package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of the access checks of hosts and fleets. */
final class HostAccessMutants {
    private static final String NOT_SIMULATED = "Simulated hosts have no access policy.";

    private HostAccessMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "access-retried-operation-counts-as-not-done",
                            "An operation that took effect is reported as denied, because its retry was.",
                            RAFT.edit("client/hosts/HostCall", "isOperation() && attempts > 1", "false"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-client-sends-the-controllers-requests",
                            "An administrator without a member certificate runs a step.",
                            RAFT.edit(
                                    "access/HostCaller",
                                    "control.isEnabled() && !caller.principal().isMember()",
                                    "false"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-team-drains-a-host-with-its-goal",
                            "A team names hosts in a creation, and the controller drains them.",
                            RAFT.edit("host/runtime/HostRules", " || !goal.hosts().isEmpty()", ""))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-directory-lists-other-teams",
                            "A listing shows the groups of other teams.",
                            RAFT.edit("host/agent/CallerView", "caller.sees(name.getKey())", "true"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "access-hidden-replica-counts-as-missing",
                            "A replica that one host's policy hides is listed as lost.",
                            RAFT.edit("host/fleet/survey/Surveyor", "if (absent.isEmpty())", "if (true)"))
                    .ruleTestsAlone(NOT_SIMULATED));
}
