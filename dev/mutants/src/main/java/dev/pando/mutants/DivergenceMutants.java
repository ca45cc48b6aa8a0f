package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that miss diverging results, or report a divergence where there is none. */
final class DivergenceMutants {
    private DivergenceMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "divergence-between-checkpoints-is-missed",
                    "Only the results at the checkpoints are compared, not the sums.",
                    RAFT.edit("runtime/divergence/PeerComparison", "inGap == 0 && inResult == 0", "inResult == 0")),
            Mutant.of(
                    "divergence-check-mixes-instances",
                    "The sums of a restarted member are compared as if they continued, which raises a false alarm.",
                    RAFT.edit(
                            "runtime/divergence/MachineComparison",
                            "peer == null || peer.peerInstance() != packet.instance()",
                            "peer == null")),
            Mutant.of(
                    "divergence-checksums-are-not-resent",
                    "Checksums that were lost with a connection are never compared in an idle cluster.",
                    RAFT.edit("runtime/divergence/DivergenceDetector", "reconnected.add(member);", "")));
}
