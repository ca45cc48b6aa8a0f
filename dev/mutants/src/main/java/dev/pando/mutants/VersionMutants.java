package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Mutants of clusters with mixed versions (L4). */
final class VersionMutants {
    private VersionMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "l4-level-rises-before-all-know-it",
                    "The protocol level is raised although a member does not support the new level.",
                    CORE.edit("Membership", "!event.knownBy().contains(follower.member)", "false")),
            Mutant.of(
                    "l4-level-rises-whatever-others-say",
                    "The leader assumes that all members support its own protocol levels.",
                    RAFT.edit(
                            "runtime/peer/ProtocolLevelManager",
                            "supported = Math.min(supported, isResponsive ? peers.level(follower.member()) : ProtocolLevel.BASELINE);",
                            "")),
            Mutant.of(
                    "l4-older-versions-are-let-in",
                    "A cluster admits members that do not support its protocol level.",
                    RAFT.edit(
                            "runtime/peer/ProtocolLevelManager",
                            "public int current() {\n        return current;",
                            "public int current() {\n        return 1;"),
                    RAFT.edit("runtime/peer/PeerConnections", "return node.configuration().level();", "return 1;")),
            Mutant.of(
                    "l4-older-version-goes-on-with-a-newer-log",
                    "A downgraded member opens a log of an unsupported protocol level.",
                    STORAGE.edit(
                            "wal/format/ProtocolLevelCheck",
                            "if (level > highest) {",
                            "if (level > highest && highest == 0) {")));
}
