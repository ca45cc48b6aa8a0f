package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that each take out one of the rules that keep a fleet safe after a disaster. */
final class FleetRecoveryMutants {
    private FleetRecoveryMutants() {}

    static final List<Mutant> ALL = List.of(
            mutant(
                    "disaster-lost-hosts-split-a-name",
                    "Lost hosts that return ignore the rebuilt fleet, and serve their old clusters.",
                    RAFT.edit("host/agent/Screening", "if (!isTrusted || !hasNews(other)) {", "if (true) {"),
                    RAFT.edit(
                            "host/agent/Enrolment",
                            "if (!hasFleet() || other.succeeds(fleet())) {",
                            "if (!hasFleet()) {")),
            mutant(
                    "disaster-running-replica-ignores-news",
                    "A host learns from another that a cluster has lost its name, and leaves its replica running.",
                    RAFT.edit("host/agent/Screening", "return fence(host.views());", "return completedFuture(null);")),
            mutant(
                    "disaster-rolled-back-leader-keeps-serving",
                    "A host learns that a running leader lacks a committed change of members, and does not stop it.",
                    RAFT.edit(
                            "host/agent/Screening",
                            "member.stopAsync(new RollbackCheck(recordedIndex, 0).failure());",
                            "")),
            mutant(
                    "disaster-orphan-keeps-serving",
                    "A cluster that has lost its name keeps running.",
                    RAFT.edit(
                            "host/agent/Objections",
                            "if (state.superseded(name).contains(cluster)) {",
                            "if (false) {")),
            mutant(
                    "disaster-stale-recovery-takes-a-name",
                    "A recovery displaces a group that has a quorum.",
                    RAFT.edit("host/agent/Claims", "return wasMember && 2 * remaining <= voters;", "return true;"),
                    RAFT.edit("host/agent/Claims", "reportsLeader(owner, survey)", "false")),
            mutant(
                    "disaster-rebuild-forgets-names",
                    "After a rebuild, ensure creates an empty group in place of a lost one.",
                    RAFT.edit("host/fleet/metadata/LedgerChanges", "names.inherit(predecessor);", ""),
                    RAFT.edit(
                            "host/agent/Claims",
                            "if (former.ledger().isEmpty() || state.ledger().isEmpty()) {",
                            "if (true) {")),
            mutant(
                    "disaster-old-metadata-deletes-groups",
                    "A host deletes the groups that are newer than the fleet's metadata.",
                    RAFT.edit("host/fleet/metadata/Metadata", "ledger.filter(Ledger::isComplete).isEmpty();", "true;"),
                    RAFT.edit("host/agent/Reconciler", "if (isBeingDeleted || isAbandoned) {", "if (true) {")),
            Mutant.of(
                    "disaster-dial-waits-for-its-timeout",
                    "A wiped host forms a fleet while the dial from its outage is pending.",
                    RAFT.edit("host/agent/EmptyHosts", "resources.mux().redial(address);", "")),
            Mutant.of(
                    "disaster-report-outlasts-the-quorum",
                    "A host is not asked again after it has reported a quorum.",
                    RAFT.edit("host/agent/RemoteQuorum", "Stream.of(other.address())", "Stream.<String>empty()")),
            mutant(
                    "disaster-wiped-host-forms-a-fleet",
                    "A host that has lost its disk forms a second fleet before its own can claim it.",
                    RAFT.edit(
                            "host/agent/FleetServer",
                            "if (!enrolment.isStandalone() || !host.views().isEmpty()) {",
                            "if (true) {")),
            mutant(
                    "disaster-reused-address-merges-fleets",
                    "An ensure that reaches an unrelated host merges two established fleets.",
                    RAFT.edit("host/fleet/metadata/Metadata", "return !groups.isEmpty()", "return false"),
                    RAFT.edit("client/groups/FleetClient", "fleets > 1", "false")),
            mutant(
                    "disaster-rebuilt-copy-takes-the-fleet",
                    "Healthy hosts follow a fleet that was rebuilt from a copy of one of them.",
                    RAFT.edit("host/agent/Rebuilder", "host -> host.provenance().givesUpFleet()", "host -> true")),
            mutant(
                    "disaster-copy-runs-beside-its-original",
                    "A copy of a host cannot ask its original, and serves.",
                    RAFT.edit("host/agent/HostCalls", "cause.isIncompatible()", "false")),
            mutant(
                    "disaster-returned-host-is-fenced",
                    "A lost host that meets its rebuilt fleet is fenced, although no directory has moved.",
                    RAFT.edit("host/agent/CopyDetector", "if (tookPart || moved.isEmpty()) {", "if (tookPart) {")),
            mutant(
                    "disaster-rehearsal-fences-the-original",
                    "A running original is fenced when it meets a fleet that was rebuilt from its copy.",
                    RAFT.edit("host/agent/CopyDetector", "if (isRunning) {", "if (false) {")),
            Mutant.of(
                    "disaster-moved-fleet-counts-as-split",
                    "A rebuild brings moved hosts and their originals into one fleet.",
                    RAFT.edit("host/fleet/survey/MetadataSplit", " || awaitChoiceOfSide(members)", "")),
            mutant(
                    "disaster-listing-omits-a-remedy",
                    "The listing does not say how to take a lost host out of the fleet.",
                    RAFT.edit("host/fleet/survey/HostTroubles", "address), retireRemedy(address));", "address));")));

    private static Mutant mutant(String name, String breaks, Edit... edits) {
        return Mutant.of(name, breaks, edits).simulatedIn(SimulationMode.FLEET_OPERATOR);
    }
}
