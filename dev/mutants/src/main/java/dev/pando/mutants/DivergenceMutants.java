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
                    RAFT.edit("runtime/divergence/DivergenceDetector", "reconnected.add(member);", "")),
            Mutant.of(
                    "alarm-copied-snapshot-ends-halt",
                    "An outvoted member serves again after a copied snapshot and a restart, without an operator.",
                    RAFT.edit("runtime/statemachine/MachineLoader", " || identity.isOutvoted(id)", "")),
            Mutant.of(
                    "alarm-is-not-stored",
                    "A restart of all members ends a dispute.",
                    RAFT.edit(
                            "runtime/divergence/DivergenceAlarm",
                            "stored.forEach(dispute -> lines.add(dispute.text()));",
                            "")),
            Mutant.of(
                    "alarm-lets-version-activate",
                    "A version becomes active during a dispute, which ends rollback.",
                    RAFT.edit("runtime/catalog/ActivationCheck", "if (hasAlarm.getAsBoolean()) {", "if (false) {")),
            Mutant.of(
                    "alarm-comes-after-activation",
                    "A version becomes active before the last member's replay has been compared.",
                    RAFT.edit("runtime/catalog/ActivationCheck", "!isUnconfirmed.test(server.id())", "true")),
            Mutant.of(
                    "alarm-comes-after-readiness",
                    "A member with a faulty release is ready until the comparison, so the rollout goes on.",
                    RAFT.edit("runtime/node/ReadinessCheck", "components.isReplaying() ?", "false ?")),
            Mutant.of(
                    "alarm-replacement-copies-disputed-leader",
                    "An outvoted member copies the state of a leader that may be wrong too.",
                    RAFT.edit("runtime/divergence/DivergenceAlarm", "(differsFromLeader && !isOutvoted)", "true")));
}
