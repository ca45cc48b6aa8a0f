package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Mutants of the state machines on disk. */
final class CheckpointMutants {
    private CheckpointMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "checkpoint-files-are-not-synced",
                    "A snapshot lists files that a power failure can lose.",
                    STORAGE.edit("snapshot/CheckpointImport", "sync(file, path, isLinked);", "")),
            Mutant.of(
                    "checkpoint-received-file-is-not-synced",
                    "A received file has its name before its content is durable.",
                    STORAGE.edit("snapshot/TransferWithFiles", "file.sync();\nclosePart();", "closePart();")),
            Mutant.of(
                    "checkpoint-received-file-is-not-verified",
                    "A corrupt file spreads to the receiver.",
                    STORAGE.edit("snapshot/TransferWithFiles", "(int) crc.getValue() != next.item().crc()", "false")),
            Mutant.of(
                    "checkpoint-held-files-are-fetched",
                    "A receiver fetches the files that it has.",
                    STORAGE.edit("snapshot/TransferWithFiles", "directory.files.verifyStoredCopy(item)", "false")),
            Mutant.of(
                    "checkpoint-reader-loses-its-files",
                    "A new snapshot deletes files that are being read.",
                    STORAGE.edit("snapshot/CheckpointFiles", "pin(holder, currentIds);", "")),
            Mutant.of(
                    "checkpoint-mutable-file-is-linked",
                    "A restored state machine writes into its snapshot.",
                    STORAGE.edit("snapshot/CheckpointReader", "item.kind() == Kind.MUTABLE", "false")),
            Mutant.of(
                    "checkpoint-undeclared-link-is-accepted",
                    "Later commands change a checkpoint through a hard link.",
                    STORAGE.edit("snapshot/Checkpoint", "if (hasOtherLinks(path)) {\nthrow", "if (false) {\nthrow")),
            Mutant.of(
                    "checkpoint-covers-a-corrupt-file",
                    "A member takes a snapshot of a state that was read from a corrupt file.",
                    RAFT.edit("runtime/statemachine/snapshot/SnapshotJob", "machines.checkFilesAreIntact();", "")),
            Mutant.of(
                    "checkpoint-repair-keeps-the-instance",
                    "A state machine goes on reading a corrupt file after its repair.",
                    RAFT.edit("runtime/statemachine/lifecycle/HostedMachines", "discardIfFilesWereRepaired();", "")),
            Mutant.of(
                    "checkpoint-of-undeclared-files-is-use",
                    "The checkpoint of a store without commands keeps its state machine from being unregistered.",
                    RAFT.edit("runtime/statemachine/instance/CheckpointHeader", "in.read() == UNUSED", "false")),
            Mutant.of(
                    "checkpoint-with-commands-is-ignored",
                    "A member that does not run a store ignores its checkpoint, which holds commands.",
                    RAFT.edit(
                            "runtime/statemachine/snapshot/SnapshotJob",
                            "!machines.used().contains(machine.id())",
                            "true")),
            Mutant.of(
                    "checkpoint-origins-beyond-a-report-are-unchecked",
                    "A follower serves the stores whose origins did not fit into the leader's report.",
                    RAFT.edit(
                            "runtime/statemachine/InitialFilesComparison",
                            "reported.size() <= PeerReport.MAX_ORIGINS",
                            "true")),
            Mutant.of(
                    "checkpoint-misses-the-batch",
                    "Buffered commands are missing from reads and snapshots.",
                    RAFT.edit("runtime/statemachine/StateMachineRunner", "machines.endBatch();", "")),
            Mutant.of(
                    "checkpoint-outlives-its-state-machine",
                    "A state machine is closed while its checkpoint runs.",
                    RAFT.edit(
                            "runtime/statemachine/lifecycle/MachineLifecycle",
                            "usesOf(machine).toList().forEach(MachineUse::cancel);",
                            "")));
}
