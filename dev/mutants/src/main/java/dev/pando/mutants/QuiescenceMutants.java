package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that let a group quiesce too early, or wake too late. */
final class QuiescenceMutants {
    private QuiescenceMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "quiescence-with-uncommitted-entries",
                    "A leader stops ticking while it has entries to commit.",
                    RAFT.edit(
                            "runtime/quiescence/Quiescence",
                            "Conditions.isAtRest(node.core()) && replica.isIdle()",
                            "true")),
            Mutant.of(
                    "quiescence-ignores-a-silent-host",
                    "A follower does not wake when its leader's host is unresponsive.",
                    RAFT.edit("runtime/quiescence/PeerWatch", "peer.isHostSilent || ", "")),
            Mutant.of(
                    "quiescence-ignores-a-closed-channel",
                    "A live host hides a replica that has stopped.",
                    RAFT.edit("runtime/quiescence/PeerWatch", "|| !peer.channel.equals(channels.apply(member))", "")),
            Mutant.of(
                    "quiescence-ignores-a-stalled-disk",
                    "A host with a hung disk counts as healthy.",
                    RAFT.edit("host/mux/LinkReader", "heartbeat.isDiskStalled()", "false")),
            Mutant.of(
                    "quiescence-stops-replicated-time",
                    "A quiescent leader does not count the time towards its next deadline.",
                    RAFT.edit("runtime/node/QuiescingNode", "node.core().setClock(node.loop().nanoTime());", "")),
            Mutant.of(
                    "quiescence-misses-a-deadline",
                    "A state machine's deadline does not wake its group.",
                    RAFT.edit("runtime/node/QuiescingNode", "components.timers.msUntilDue()", "Long.MAX_VALUE")),
            Mutant.of(
                    "quiescence-makes-followers-vote-early",
                    "A waking follower counts its whole quiescence as the leader's silence.",
                    RAFT.edit(
                            "runtime/quiescence/PeerWatch",
                            "Math.min(Math.min(peer.channel.hostSilentNanos(), limitNanos), now - startNanos)",
                            "now - startNanos")));
}
