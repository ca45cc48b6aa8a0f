package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that let members with a list of peers create a second cluster, or lose writes while they form one. */
final class PeerListMutants {
    private PeerListMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "every-empty-peer-bootstraps",
                    "Any peer bootstraps once all are empty, not only the first.",
                    RAFT.edit("runtime/bootstrap/PeerDiscovery", "if (isFirst && ", "if (")),
            Mutant.of(
                    "unresponsive-peer-counts-as-empty",
                    "The first peer bootstraps although a peer that may have data does not respond.",
                    RAFT.edit("runtime/bootstrap/EmptyPeers", "return false;", "continue;")),
            Mutant.of(
                    "peers-need-not-be-empty-at-once",
                    "One response from each peer suffices, however far apart they were.",
                    RAFT.edit("runtime/bootstrap/EmptyPeers", "latestStart < earliestEnd", "true")),
            Mutant.of(
                    "unlisted-member-does-not-prevent-a-bootstrap",
                    "Empty peers bootstrap while a member of their old cluster connects to them.",
                    RAFT.edit("runtime/bootstrap/EmptyPeerAcceptor", "hello.sender() != null", "false")),
            Mutant.of(
                    "empty-peer-believes-a-dead-leader",
                    "An empty peer joins a cluster without a quorum, because a read replica still names its leader.",
                    RAFT.edit(
                            "runtime/bootstrap/PeerDiscovery",
                            "status.canCommit() || status.self().equals(status.leader())",
                            "status.leader() != null")),
            Mutant.of(
                    "trial-spreads-to-an-empty-peer",
                    "An empty peer joins a cluster of one, although an unresponsive peer may have the real data.",
                    RAFT.edit("runtime/bootstrap/PeerDiscovery", "overlap.mayBeTrial(status)", "false")),
            Mutant.of(
                    "seed-accepts-writes-alone",
                    "The seed acknowledges writes that a second bootstrap loses with its disk.",
                    RAFT.edit("runtime/context/SeedWriteGate", "return obstacle == null ?", "return true ?")));
}
