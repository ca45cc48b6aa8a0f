package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Of state machines: each command once, its result, and reads. */
final class MachineMutants {
    private MachineMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s18-machines-begin-empty",
                    "Machines that begin from a snapshot begin with nothing.",
                    RAFT.edit(
                            "runtime/statemachine/HostedMachines",
                            "machine.restore(content, reader.checkpoints().hasCheckpointOf(id));",
                            "content.skip(0);")),
            Mutant.of(
                    "s19-read-before-it-was-carried-out",
                    "A read is answered when its index is committed, carried out here or not.",
                    RAFT.edit("runtime/statemachine/MachineReader", "waiters.await(index,", "waiters.await(0,")),
            Mutant.of(
                    "s19-read-does-not-ask-the-leader",
                    "A linearizable read is answered at what this member knows to be committed.",
                    RAFT.edit(
                            "runtime/local/LocalQueries",
                            "if (consistency == Consistency.LOCAL) {",
                            "if (!machine.name().isEmpty()) {")),
            Mutant.of(
                    "s26-machines-snapshot-has-later-sessions",
                    "What a snapshot of machines holds of sessions goes on while it is written.",
                    RAFT.edit("runtime/statemachine/SnapshotJob", "state.sessions().copy();", "state.sessions();")),
            Mutant.of(
                    "s26-results-are-not-in-the-snapshot",
                    "Whoever sends a command again after a snapshot gets no result.",
                    RAFT.edit("runtime/statemachine/SnapshotJob", "machines.results().all();", "new ArrayList<>();")));
}
