package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of a fleet's metadata, its controller, and the hosts' part in it. */
final class ControllerMutants {
    private ControllerMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "controller-accepts-a-deposed-command",
                    "The metadata group applies a command of an earlier controller.",
                    RAFT.edit("host/fleet/metadata/MetadataMachine", "term < state.term()", "false")),
            Mutant.of(
                    "controller-accepts-a-deposed-step",
                    "A host runs a step of an earlier controller.",
                    RAFT.edit("host/agent/FleetServer", "if (step.term()", "if (Long.MAX_VALUE")),
            Mutant.of(
                    "controller-drops-inherited-operations",
                    "A new controller does not continue the running operations.",
                    RAFT.edit(
                            "host/fleet/controller/Controller",
                            "startedTokens.add(operation.token())",
                            "startedTokens.add(operation.token()) && !isInherited")),
            Mutant.of(
                    "controller-ignores-a-cancellation",
                    "A cancelled drain keeps moving replicas.",
                    RAFT.edit("host/fleet/controller/TaskRunner", "!owner.mayContinue()", "false")),
            Mutant.of(
                    "controller-serves-before-activation",
                    "A host serves a cluster that can still lose its name.",
                    RAFT.edit("host/agent/Activations", "!lineage.hasIssued(member.cluster())", "true")),
            Mutant.of(
                    "controller-activates-two-clusters",
                    "Every cluster that was bound to a name is activated.",
                    RAFT.edit("host/fleet/metadata/GroupChanges", "requireInactive(group.name(), \"\");", ""),
                    RAFT.edit(
                            "host/fleet/metadata/GroupChanges",
                            "abandon(other -> other.name().equals(group.name()));",
                            "")),
            Mutant.of(
                    "controller-imports-a-deleted-group",
                    "A host that missed a deletion brings the group back.",
                    RAFT.edit("host/fleet/metadata/Metadata", "(hasTombstone(cluster) || isInferred)", "isInferred")),
            Mutant.of(
                    "controller-keeps-deleted-replicas",
                    "A host that missed a deletion keeps its replica.",
                    RAFT.edit(
                            "host/agent/Reconciler",
                            "return state.isDeleted(replica.group(), replica.cluster())",
                            "return false")),
            Mutant.of(
                    "controller-deletes-unknown-replicas",
                    "A fleet takes the groups that its metadata has forgotten for deleted.",
                    RAFT.edit("host/fleet/metadata/Metadata", "ledger.filter(Ledger::isComplete).isEmpty()", "true")),
            Mutant.of(
                    "controller-loses-groups-in-a-merge",
                    "A fleet absorbs another without its groups, and takes them for deleted.",
                    RAFT.edit(
                            "host/fleet/metadata/LedgerChanges",
                            "new NameChanges(state, ledger, groups).inherit(other);",
                            "other.allGroups().forEach(group -> ledger.addTombstone(group.cluster()));")),
            Mutant.of(
                    "controller-merges-a-shared-name",
                    "Two fleets merge although both have a group of one name.",
                    RAFT.edit("host/fleet/metadata/Lineage", "|| shared.isPresent()", "")),
            Mutant.of(
                    "controller-ignores-an-awaited-host",
                    "A name is created that a host which was never imported may have.",
                    RAFT.edit("host/fleet/metadata/Metadata", "return awaited.isEmpty()", "return true")),
            Mutant.of(
                    "controller-undrains-a-wiped-host",
                    "A drained host that returns with an empty disk gets replicas again.",
                    RAFT.edit("host/fleet/metadata/HostChanges", "before != null && before.isDrained()", "false")),
            Mutant.of(
                    "controller-keeps-a-drained-voter",
                    "A drained host remains a voter of the metadata group.",
                    RAFT.edit(
                            "host/fleet/controller/MetadataVoters",
                            "host == null || host.isDrained()",
                            "host == null")),
            Mutant.of(
                    "controller-replaces-hosts-in-an-outage",
                    "Replicas move while half of the hosts are unreachable.",
                    RAFT.edit("host/fleet/controller/HostMonitor", "down.size() < MIN_HOSTS_IN_OUTAGE", "true")),
            Mutant.of(
                    "controller-moves-all-groups-at-once",
                    "An operation ignores its limit on concurrent moves.",
                    RAFT.edit(
                            "host/fleet/controller/TaskRunner",
                            "new Permits(parallelism)",
                            "new Permits(MAX_IN_FLIGHT)")));
}
