package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of how a client finds, administers and places hosted groups. */
final class GroupClientMutants {
    private static final String NOT_SIMULATED = "No simulated run checks this.";

    private GroupClientMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "group-client-follows-a-reused-name",
                    "The lookup for a deleted group returns another cluster with its name.",
                    RAFT.edit(
                            "client/hosts/GroupLookup", "&& (!hasCluster() || wanted.equals(located.cluster()))", "")),
            Mutant.of(
                    "group-client-takes-stopped-for-deleted",
                    "A group whose replicas are all stopped is reported as unknown.",
                    RAFT.edit("client/hosts/GroupLookup", "if (!stopped.isEmpty()", "if (false")),
            Mutant.of(
                            "group-client-retries-on-a-restarted-host",
                            "An operation is repeated on a host that no longer recognizes its id.",
                            RAFT.edit(
                                    "client/hosts/HostCall", "sentTo.incarnation() != welcome.incarnation()", "false"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "group-client-places-a-batch-on-the-same-hosts",
                            "Groups that are created together all go to the same hosts.",
                            RAFT.edit(
                                    "host/fleet/placement/NewReplicas",
                                    "allVoters.add(host);\nreplicas.add(map, host, 1);",
                                    "allVoters.add(host);"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "group-client-transfers-a-troubled-group",
                            "A rebalance transfers the leadership of a group that must stay where it is.",
                            RAFT.edit(
                                    "host/fleet/placement/LeaderPlanner",
                                    "placement.mobility() == Placement.Mobility.FREE",
                                    "true"))
                    .ruleTestsAlone(NOT_SIMULATED),
            Mutant.of(
                            "group-client-lists-only-the-first-page",
                            "A listing omits the replicas after a host's first page.",
                            RAFT.edit("host/fleet/survey/Surveyor", "if (page.isLast())", "if (true)"))
                    .ruleTestsAlone(NOT_SIMULATED));
}
