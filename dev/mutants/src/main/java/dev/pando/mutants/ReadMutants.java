package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of linearizable reads and leases. */
final class ReadMutants {
    private ReadMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s19-read-before-the-own-term-has-committed",
                    "A new leader serves reads although it doesn't know yet what is committed.",
                    CORE.edit("Reads", "} else if (!commitment.hasCommittedInTerm(leader)) {", "} else if (false) {")),
            Mutant.of(
                    "s19-late-replies-confirm-a-later-read",
                    "A response to an earlier request confirms the latest read round.",
                    CORE.edit(
                            "Replication",
                            "progress.responded(response.round());",
                            "progress.responded(leader.round);")),
            Mutant.of(
                    "s19-reads-share-a-round-that-is-answered",
                    "A read joins the round before it, which may be confirmed already.",
                    CORE.edit("Reads", """
                            leader.round++;
                            leader.readBatches.addLast(
                            """, """
                            leader.round = Math.max(1, leader.round);
                            leader.readBatches.addLast(
                            """)),
            Mutant.of(
                    "s17-read-without-quorum-check",
                    "A leader confirms reads without a quorum.",
                    CORE.edit(
                            "Reads",
                            "long confirmed = Quorum.agreed(state.configuration(), id -> acknowledgedRound(leader, id));",
                            "long confirmed = acknowledgedRound(leader, state.self);")),
            Mutant.of(
                    "s17-read-quorum-is-one-short",
                    "A read is confirmed by one response fewer than a majority.",
                    CORE.edit(
                            "Reads",
                            "long confirmed = Quorum.agreed(state.configuration(), id -> acknowledgedRound(leader, id));",
                            """
                            long[] rounds = state.configuration().voters().stream()
                                    .mapToLong(voter -> acknowledgedRound(leader, voter.id()))
                                    .sorted()
                                    .toArray();
                            long confirmed = rounds[Math.min(rounds.length - 1, (rounds.length - 1) / 2 + 1)];
                            """)),
            Mutant.of(
                    "s20-lease-from-the-answer-on",
                    "A lease starts when the quorum's responses arrive, not when the requests were sent.",
                    RAFT.edit(
                            "runtime/read/ReadIndexHandler",
                            "lease.extend(roundScope, roundStartNanos);",
                            "lease.extend(roundScope, node.loop().nanoTime());")),
            Mutant.of(
                    "follower-ignores-a-longer-election-timeout",
                    "A follower waits only for its own election timeout, even if its leader's is longer.",
                    RAFT.edit("runtime/node/RaftNode", "if (isDue || isLeader()) {", "if (true) {")),
            Mutant.of(
                    "restart-forgets-a-longer-election-timeout",
                    "A member that restarts with a shorter election timeout votes while a lease that it granted runs.",
                    RAFT.edit("runtime/context/ElectionTimeouts", "inUse.opened(earlierMs);", "")),
            Mutant.of(
                    "lease-ignores-a-shorter-election-timeout",
                    "A leader takes a lease for its own election timeout, although a follower's is shorter.",
                    RAFT.edit("runtime/context/ElectionTimeouts", "return shortestMs.get();", "return ownMs;")),
            Mutant.of(
                    "s20-lease-allows-for-no-drift",
                    "A lease is as long as an election timeout by the leader's own clock.",
                    RAFT.edit(
                            "runtime/read/LeaderLease",
                            "durationNanos = (electionTicks - 1) * (tickMs * 1_000_000L) / 10 * 9;",
                            "durationNanos = electionTicks * (tickMs * 1_000_000L);")),
            Mutant.of(
                    "s20-lease-outlives-an-order-to-campaign",
                    "A leader keeps using its lease after it has sent TimeoutNow.",
                    CORE.edit("RaftCore", "&& !leader.hasSentTimeoutNow;", "&& leader.term > 0;")),
            Mutant.of(
                    "s20-vote-right-after-a-start",
                    "A member votes right after a restart, although a leader's lease may depend on it.",
                    CORE.edit("ElectionTimer", """
                            this.electionTicks = electionTicks;
                            start(random);
                            """, """
                            this.electionTicks = electionTicks;
                            forgetLeader();
                            start(random);
                            """)),
            Mutant.of(
                    "s19-read-before-it-is-applied",
                    "A read is served at what this member has applied, though more is committed.",
                    RAFT.edit(
                            "runtime/local/LocalSync",
                            "barrier.complete(reply.index())",
                            "barrier.complete(Math.min(reply.index(), node.appliedIndex()))"),
                    RAFT.edit(
                            "runtime/log/TailServer",
                            "tailing.begin(reply.index());",
                            "tailing.begin(Math.min(reply.index(), node.appliedIndex()));")),
            Mutant.of(
                    "s19-read-after-the-question",
                    "A read uses a read index that was requested before the read began.",
                    RAFT.edit("runtime/read/ReadIndexBatcher", "inFlight.remove(batch);", """
                            inFlight.remove(batch);
                            batch.callbacks.addAll(waiting);
                            waiting.clear();
                            """)));
}
