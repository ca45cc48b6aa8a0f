package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that make fast failover unsafe under false resets, or slow. */
final class FailoverMutants {
    private FailoverMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s20-suspicion-ignores-the-lease",
                    "A follower that cannot connect to its leader votes while that leader holds a lease.",
                    CORE.edit("ElectionTimer", "ticksSinceContact = ticksSinceLease;", "forgetLeader();")),
            Mutant.of(
                    "s20-lease-is-not-announced",
                    "A leader takes a lease from requests that it marked as lease-free.",
                    CORE.edit("Reads", "leader.leaseRound = leader.round;", "")),
            Mutant.of(
                    "s20-lease-announcement-ends-early",
                    "The first response to a lease round ends its announcement, before a quorum has responded.",
                    CORE.edit("Reads", "if (leader.leaseRound <= confirmed) {", "if (true) {")),
            Mutant.of(
                    "s20-overtaking-heartbeats-are-lease-free",
                    "A leader takes a lease from heartbeats that overtook the requests which announce it.",
                    RAFT.edit("runtime/peer/HeartbeatBypass", "request.leaseFree()", "true")),
            Mutant.of(
                    "s20-every-read-takes-a-lease",
                    "A leader takes a lease from a round that it did not announce as one.",
                    RAFT.edit("runtime/read/ReadIndexHandler", "if (takesLease && outcome", "if (outcome")),
            Mutant.of(
                    "s20-lease-outlives-its-configuration",
                    "A leader relies on a lease from voters that are no longer needed for a quorum.",
                    RAFT.edit(
                            "runtime/read/ReadIndexHandler",
                            "node.term(), node.core().configuration().index()",
                            "node.term(), 0")),
            Mutant.of(
                    "s20-level-one-requests-are-lease-free",
                    "A follower assumes that an older leader takes no lease.",
                    CORE.edit("Following", "request.leaseFree()", "true")),
            Mutant.of(
                    "l3-suspicion-skips-pre-vote",
                    "One follower with a broken connection deposes a healthy leader.",
                    CORE.edit("Elections", "state.timer.discountLeaseFreeContact();", "campaign(false);")),
            Mutant.of(
                    "closed-connections-are-ignored",
                    "Followers wait out the election timeout after the process of their leader has ended.",
                    RAFT.edit("runtime/peer/PeerConnection", "if (isSuspect && isLeader()) {", "if (false) {")),
            Mutant.of(
                    "followers-campaign-at-once",
                    "All followers take the first turn, and split the vote.",
                    CORE.edit("Succession", "return isListed ? before : voters.size();", "return 0;")),
            Mutant.of(
                    "early-pre-vote-is-forgotten",
                    "The first follower to notice that the leader is down is rejected, and has to wait.",
                    CORE.edit("Succession", "follower.earlyPreVote = request;", "")));
}
