package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of state machines: snapshots, command results and reads. */
final class MachineMutants {
    private MachineMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s18-machines-begin-empty",
                    "State machines skip restoring their snapshot.",
                    RAFT.edit(
                            "runtime/statemachine/lifecycle/MachineLoader",
                            "machine.restore(content, checkpoint);",
                            "content.skip(0);")),
            Mutant.of(
                    "shared-instance-gains-state",
                    "Members keep sharing an instance whose snapshot was empty only at first.",
                    RAFT.edit(
                            "runtime/statemachine/EntryApplier",
                            "machine.record().isShared() && !machine.isStateless()",
                            "false")),
            Mutant.of(
                    "s19-read-before-apply",
                    "A read is served once its index is committed, even if it is not applied locally.",
                    RAFT.edit("runtime/statemachine/query/ReadRunner", "(index, task, caller", "(0, task, caller")),
            Mutant.of(
                    "s19-read-does-not-ask-the-leader",
                    "A linearizable read is served from local state.",
                    RAFT.edit(
                            "runtime/local/LocalQueries",
                            "return consistency == Consistency.LOCAL",
                            "return !machine.name().isEmpty()")),
            Mutant.of(
                    "close-abandons-accepted-calls",
                    "A closing member stops without finishing the calls that it has accepted.",
                    RAFT.edit("runtime/node/CallWindDown", "(areAllCommitted || hasLostQuorum())", "true")),
            Mutant.of(
                    "failed-leave-ends-session",
                    "A member that fails to leave has already removed what its session holds.",
                    RAFT.edit("runtime/node/CallWindDown", "owner.isClosing()", "true")),
            Mutant.of(
                    "close-waits-behind-slow-query",
                    "A closing member gives up on its commands, instead of on the slow query that holds them up.",
                    RAFT.edit("runtime/node/CallWindDown", "abandonsQueries = true;", "")),
            Mutant.of(
                    "close-forgets-commit-index",
                    "A member that was closed restarts without the commit index that it had.",
                    RAFT.edit("runtime/log/SavedCommitIndex", "log = file().applyTo(log);", "file().applyTo(log);")),
            Mutant.of(
                    "s26-machines-snapshot-has-later-sessions",
                    "A snapshot's session table keeps changing while the snapshot is written.",
                    RAFT.edit(
                            "runtime/statemachine/snapshot/SnapshotJob",
                            "state.sessions().copy();",
                            "state.sessions();")),
            Mutant.of(
                    "s26-results-are-not-in-the-snapshot",
                    "A command that is retried after a snapshot gets no result.",
                    RAFT.edit(
                            "runtime/statemachine/snapshot/SnapshotJob",
                            "machines.results().all();",
                            "new ArrayList<>();")));
}
