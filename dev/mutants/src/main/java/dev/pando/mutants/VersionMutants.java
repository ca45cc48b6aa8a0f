package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Members of two versions in one cluster (L4). */
final class VersionMutants {
    private VersionMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "l4-level-rises-before-all-know-it",
                    "The protocol level is raised although a member does not know the next one.",
                    CORE.edit("Membership", "!event.knownBy().contains(follower.member)", "false")),
            Mutant.of(
                    "l4-level-rises-whatever-others-say",
                    "The leader takes all members for knowing the protocol levels that it knows.",
                    RAFT.edit(
                            "runtime/peer/ProtocolLevelManager",
                            "common = Math.min(common, peers.level(follower.member()));",
                            "")),
            Mutant.of(
                    "l4-older-versions-are-let-in",
                    "A cluster goes on with members that do not know its protocol level.",
                    RAFT.edit("runtime/peer/ProtocolLevelManager", "        return current;", "        return 1;"),
                    RAFT.edit("runtime/peer/PeerConnections", "return node.configuration().level();", "return 1;")),
            Mutant.of(
                    "l4-older-version-goes-on-with-a-newer-log",
                    "A member that went back to an older version goes on with a log that it does not understand.",
                    STORAGE.edit(
                            "wal/format/ProtocolLevelCheck",
                            "if (level > highest) {",
                            "if (level > highest && highest == 0) {")));
}
