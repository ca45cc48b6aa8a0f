package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.SQLITE;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Faults in the checks of SQLite's effects, and in the files that a clean stop keeps. */
final class CheckedEffectMutants {
    private CheckedEffectMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "transaction-sql-checksum-is-not-compared",
                    "A member serves other rows than the leader saw.",
                    SQLITE.edit(
                            "internal/transactional/engine/Replayer",
                            "isCompared && !Objects.equals(expected, outcome.checksum())",
                            "false")),
            Mutant.of(
                    "transaction-sql-checksum-misses-keys",
                    "The checksum ignores tables without row ids.",
                    SQLITE.edit(
                            "internal/transactional/engine/KeyTriggers", "if (changed.isTracking())", "if (false)")),
            Mutant.of(
                    "transaction-sql-checksum-precedes-its-level",
                    "A member of release 0.6 receives changes that it cannot read.",
                    SQLITE.edit(
                            "internal/transactional/RecordedDatabase",
                            "attempt.protocolLevel() >= FeatureLevel.CHECKED_EFFECTS",
                            "true")),
            Mutant.of(
                    "transaction-sql-pragma-is-ignored",
                    "Rows cascade although the handler has turned foreign keys off.",
                    SQLITE.edit("internal/transactional/Recorder", "keyCheck.want(isOn);", "")),
            Mutant.of(
                    "transaction-sql-index-gets-strict-math",
                    "An index has other values than SQLite computes.",
                    SQLITE.edit("internal/transactional/engine/MathFunctions", "!isComputedBySchema(name) &&", "")),
            Mutant.of(
                    "transaction-sql-queries-keep-statistics",
                    "Queries plan with the statistics from before an ANALYZE.",
                    SQLITE.edit("internal/query/Readers", "pooled.openedAtReloads == writer.schemaReloads()", "true")),
            Mutant.of(
                    "transaction-kept-files-ignore-the-log",
                    "A start uses files from another history.",
                    RAFT.edit(
                            "runtime/statemachine/lifecycle/KeptFiles",
                            "stop != null && matches(stop, snapshot)",
                            "stop != null")),
            Mutant.of(
                    "transaction-kept-files-receive-effects-again",
                    "A replay applies what the kept files already hold.",
                    RAFT.edit("runtime/statemachine/lifecycle/MachineLifecycle", "machine.continueFrom(stop);", "")),
            Mutant.of(
                    "clean-stop-precedes-its-files",
                    "A power loss can leave a record without its data.",
                    STORAGE.edit(
                            "snapshot/CleanStop",
                            "for (String name : disk.list(directory))",
                            "for (String name : List.<String>of())")),
            Mutant.of(
                    "evaluation-mismatch-has-no-backoff",
                    "A rollout continues past a member that keeps disagreeing.",
                    RAFT.edit(
                            "runtime/statemachine/remedy/MismatchRepair",
                            "halt.index() > repairs.knownIndex",
                            "false")));
}
