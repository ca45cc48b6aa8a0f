package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of how the runtime processes the Raft core's output. */
final class RuntimeMutants {
    private RuntimeMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s12-runtime-sends-votes-before-the-sync",
                    "Messages that have to wait for the disk are sent at once.",
                    RAFT.edit(
                            "runtime/node/RaftNode",
                            "components.writer.submit(ready.persist(), ready.messagesAfterPersist());",
                            """
                            ready.messagesAfterPersist().forEach(this::send);
                            components.writer.submit(ready.persist(), List.of());
                            """)),
            Mutant.of(
                            "s12-lost-vote-is-given-again",
                            "A member that has lost its vote adopts the leader's term without waiting for a new commit.",
                            RAFT.edit(
                                    "runtime/repair/SafeTermFinder",
                                    "reply.commitIndex() > lastIndex",
                                    "reply.commitIndex() > 0"))
                    .ruleTestsAlone("It needs a candidate that holds the lost vote and cannot reach the leader."),
            Mutant.of(
                    "recovery-recreates-a-vote-in-the-old-cluster",
                    "Recovery recreates a lost vote before it changes the cluster id.",
                    RAFT.edit(
                            "runtime/offline/LocalRecovery",
                            "SurvivorLog.openUnlessVoteIsLost(directory)",
                            "SurvivorLog.open(directory)")),
            Mutant.of(
                            "sole-voter-forgets-whom-it-elected",
                            "A voter that has lost its vote does not ask a removed server that it may have elected.",
                            RAFT.edit(
                                    "runtime/repair/SafeTermFinder",
                                    "return voters(localConfigurations.stream());",
                                    "return Stream.empty();"))
                    .ruleTestsAlone("It needs a vote that is lost just after the removal of the other voters."),
            Mutant.of(
                    "restored-vote-takes-no-term-from-the-poll",
                    "A lost vote is restored in the term of the last log entry, not in the term that the peers report.",
                    RAFT.edit("runtime/repair/StartupRepair", "repair.restoreVote(safeTerm,", "repair.restoreVote(0,")),
            Mutant.of(
                    "s16-runtime-reports-before-the-write",
                    "The runtime reports a write to the Raft core as durable when the write starts.",
                    RAFT.edit("runtime/log/AsyncLogWriter", """
                            listener.wrote(persists);
                            node.executeHere(() -> written(batch, persists));
                            """, """
                            listener.wrote(persists);
                            """),
                    RAFT.edit("runtime/log/AsyncLogWriter", "return () -> write(batch, persists);", """
                            node.execute(() -> written(batch, persists));
                            return () -> write(batch, persists);
                            """)),
            Mutant.of(
                    "s17-applies-what-is-durable-here",
                    "A member applies and acknowledges uncommitted entries.",
                    RAFT.edit(
                            "runtime/node/RaftNode",
                            "components.applier.advance(ready.commitIndex(), ready.committed());",
                            "components.applier.advance(core.lastIndex(), ready.committed());")),
            Mutant.of(
                    "s16-applies-what-the-disk-still-has",
                    "Entries are applied from disk where they are about to be replaced.",
                    RAFT.edit(
                            "runtime/log/Applier",
                            "long to = Math.min(committed, log.durableIndex());",
                            "long to = committed;")),
            Mutant.of(
                    "s23-failed-store-goes-unnoticed",
                    "A member keeps running after its storage has failed.",
                    RAFT.edit("runtime/log/AsyncLogWriter", "listener.writeFailed(cause);", "")));
}
