package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that make retention delete what it must keep, or fill the disk. */
final class RetentionMutants {
    private RetentionMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "retention-discards-the-applications-snapshot",
                    "Retention replaces a snapshot that holds the application's events with an empty one.",
                    RAFT.edit("runtime/snapshot/LogCompactor", "checkHoldsNoState(snapshots, lastIndex);", "")),
            Mutant.of(
                    "retention-deletes-young-entries",
                    "Retention deletes a segment as soon as it is sealed, before its entries have expired.",
                    RAFT.edit("runtime/snapshot/LogRetention", "max(oversize, expired)", "max(oversize, aging)")),
            Mutant.of(
                    "retention-counts-uncommitted-entries",
                    "Uncommitted entries count towards the retained size, so committed entries within it are deleted.",
                    RAFT.edit(
                            "runtime/snapshot/LogRetention",
                            "store.compactableKeeping(retainBytes, last)",
                            "Math.min(last, store.compactableKeeping(retainBytes, Long.MAX_VALUE - 1))")),
            Mutant.of(
                    "blocked-retention-adds-segments",
                    "Retention keeps starting segments while it cannot delete any, so a quiet log fills the disk.",
                    RAFT.edit("runtime/snapshot/LogRetention", "maySeal && aging > 0", "aging > 0")));
}
