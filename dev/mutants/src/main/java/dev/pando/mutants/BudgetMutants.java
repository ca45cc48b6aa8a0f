package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that break the budgets for disk space and memory. */
final class BudgetMutants {
    private BudgetMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "urgent-compaction-keeps-the-log",
                    "The log kept for a lagging member fills the disk.",
                    RAFT.edit(
                            "runtime/snapshot/PressureCompaction",
                            "compactor.deleteAllCovered(deleted);",
                            "compactor.deleteCovered(deleted);")),
            Mutant.of(
                    "futile-compaction-repeats",
                    "A compaction that frees nothing starts again at once.",
                    RAFT.edit("runtime/env/DiskBudget", "isComplete ? 0 : log.reclaimableBytes()", "0")),
            Mutant.of(
                    "absent-member-postpones-compaction",
                    "A member that went down during its transfer keeps the log growing.",
                    RAFT.edit("runtime/snapshot/LogCompactor", "retention.releaseAbsent();", "")),
            Mutant.of(
                    "idle-replica-keeps-its-results",
                    "The result caches of idle replicas exceed the budget.",
                    RAFT.edit("runtime/env/ResultBudget", "account.onEviction.run();", "")));
}
