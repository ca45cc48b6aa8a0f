package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of witnesses, which {@code pando sim --witnesses 1} finds. */
final class WitnessMutants {
    private WitnessMutants() {}

    static final List<Mutant> ALL = List.of(
            mutant(
                    "witness-last-full-voter-is-removed",
                    "A reconfiguration leaves only a witness to vote.",
                    CORE.edit("Target", "!target.hasFullVoter()", "false")),
            mutant(
                    "witness-keeps-leading",
                    "A witness never transfers its leadership.",
                    RAFT.edit("runtime/leadership/WitnessHandover", "if (successor == null) {", "if (true) {")),
            Mutant.of(
                    "witness-retries-a-transfer-at-once",
                    "A witness causes election after election while no full voter can win.",
                    RAFT.edit("runtime/leadership/WitnessHandover", "&& !isBackingOffFrom(member)", "")),
            mutant(
                    "witness-serves-clients",
                    "A witness fails the queries of clients instead of redirecting them.",
                    RAFT.edit("runtime/node/PacketRouter", "!WitnessGate.serves(packet)", "false")),
            mutant(
                    "witness-accepts-local-calls",
                    "A witness accepts an application's calls in its own process.",
                    RAFT.edit("runtime/local/WitnessCalls", "node.config().isWitness()", "false")),
            mutant(
                    "witness-keeps-its-log",
                    "A witness copies snapshots, but deletes no entries.",
                    RAFT.edit(
                            "runtime/repair/WitnessCompaction",
                            "compactor.limitBase(offer.get(PeerReport.MAX_BASE_INDEX));",
                            "")),
            mutant(
                    "witness-copies-no-snapshot",
                    "A witness ignores the snapshots that its leader offers.",
                    RAFT.edit(
                            "runtime/repair/WitnessCompaction",
                            "long index = offer.get(PeerReport.OFFERED_SNAPSHOT);",
                            "long index = 0;")));

    private static Mutant mutant(String name, String breaks, Edit edit) {
        return Mutant.of(name, breaks, edit).simulatedIn(SimulationMode.WITNESS);
    }
}
