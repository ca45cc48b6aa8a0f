package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that break a backup, its effect on compaction, or its restore. */
final class BackupMutants {
    private BackupMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "compaction-ignores-backups",
                    "Compaction deletes entries that a backup in progress still needs.",
                    RAFT.edit("runtime/snapshot/LogCompactor", "backups.limit(wanted)", "wanted")),
            Mutant.of(
                    "finished-backup-keeps-the-log",
                    "A backup's entries are kept after its connection has closed, so the log grows without bound.",
                    RAFT.edit("runtime/snapshot/BackupRetention", "holds.remove(client);", "")),
            Mutant.of(
                    "restore-does-not-advance",
                    "A restore skips no indexes, so fencing tokens fall.",
                    RAFT.edit(
                            "runtime/bootstrap/BackupRestorer",
                            "wanted.isRequested() || hasMachines(options)",
                            "wanted.isRequested()")),
            Mutant.of(
                    "restore-repeats-terms",
                    "A restore continues with the next term, which the old cluster's later leaders have had.",
                    RAFT.edit("runtime/statemachine/offline/Advance", "beyond(lastTerm, nowMs)", "lastTerm + 1")));
}
