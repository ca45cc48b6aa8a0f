package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that show only when lease reads and linearizable reads are in flight together. */
final class MixedReadMutants {
    private MixedReadMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "last-read-of-a-round-decides-the-lease",
                    "A lease is not announced if a linearizable read ends its round.",
                    CORE.edit(
                            "Reads",
                            "leader.isLeaseWanted |= event.takesLease();",
                            "leader.isLeaseWanted = event.takesLease();")),
            Mutant.of(
                    "mixed-reads-first-read-decides-the-lease",
                    "A lease is not announced if a linearizable read starts its round.",
                    CORE.edit(
                            "Reads",
                            "leader.isLeaseWanted |= event.takesLease();",
                            "leader.isLeaseWanted |= event.takesLease() && leader.newReads.size() == 1;")),
            Mutant.of(
                    "mixed-reads-later-round-hides-the-lease",
                    "A linearizable read's round confirms an earlier lease without announcing it.",
                    CORE.edit("Reads", "leader.newReads.clear();", "leader.newReads.clear();\nleader.leaseRound = 0;")),
            Mutant.of(
                    "mixed-reads-second-lease-round-is-forgotten",
                    "The announcement ends when the first of two overlapping lease rounds is confirmed.",
                    CORE.edit(
                            "Reads",
                            "leader.leaseRound = leader.round;",
                            "if (leader.leaseRound == 0) leader.leaseRound = leader.round;")),
            Mutant.of(
                    "mixed-reads-share-a-lease-request",
                    "A linearizable read joins a waiting batch of lease reads.",
                    RAFT.edit(
                            "runtime/read/ReadIndexBatcher",
                            "private List<Consumer<Packet>> waiting",
                            "public List<Consumer<Packet>> waiting"),
                    RAFT.edit(
                            "runtime/node/LeaderRequestRouter",
                            "read.leaseSuffices() ? byLease",
                            "read.leaseSuffices() || !byLease.waiting.isEmpty() ? byLease")));
}
