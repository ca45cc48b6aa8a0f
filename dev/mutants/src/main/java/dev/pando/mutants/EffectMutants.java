package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.SERVICE;

import java.util.List;

/** Mutants of the way in which a transactional service creates and applies effects. */
final class EffectMutants {
    private static final String ON_REAL_MEMBERS = "The service's tests cause this situation on real members.";

    private EffectMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "transaction-evaluation-is-not-undone",
                    "The leader's queries see changes that are not committed.",
                    SERVICE.edit("transactional/TransactionalMachine", "store.rollBack();", "")),
            Mutant.of(
                    "transaction-stale-batch-does-not-halt",
                    "A member continues after a batch that was evaluated on another state.",
                    SERVICE.edit("effects/EffectChain", "predecessor != lastId && startsBatch", "false")),
            Mutant.of(
                    "transaction-outlives-skipped-predecessor",
                    "An effect is applied although the one that it was built on was skipped.",
                    SERVICE.edit("effects/EffectChain", "if (predecessor != lastId) {", "if (false) {")),
            Mutant.of(
                    "transaction-chain-restarts-at-a-restore",
                    "A restored member forgets its last effect.",
                    SERVICE.edit("transactional/TransactionalMachine", "lastEffect == null ?", "true ?")),
            Mutant.of(
                    "transaction-key-repeats-within-a-batch",
                    "Two commands with one request key both run if they share a batch.",
                    SERVICE.edit("transactional/CommandEvaluator", "if (effect.key() != null) {", "if (false) {")),
            Mutant.of(
                    "transaction-result-escapes-the-entry-limit",
                    "A large result makes an effect exceed its entry.",
                    SERVICE.edit("effects/HandlerRun", " + outcome.length + ", " + ")),
            Mutant.of(
                    "transaction-outlasts-its-timeout",
                    "A handler that has timed out still takes effect.",
                    SERVICE.edit("effects/HandlerRun", "else if (isCancelled())", "else if (false)")),
            Mutant.of(
                    "transaction-failed-migration-repeats",
                    "A leader retries a failed migration forever, and runs no command.",
                    SERVICE.edit("transactional/TransactionalMachine", "hasMigrationFailed = true;", "")),
            Mutant.of(
                    "transaction-failed-deadline-has-no-back-off",
                    "A failing deadline runs before each command.",
                    SERVICE.edit(
                            "timers/DeadlineEvaluator",
                            "if (failedRow == null && nowMs < retryAtMs) {",
                            "if (false) {")),
            Mutant.of(
                    "transaction-version-precedes-its-migration",
                    "The previous release cannot start after a failed migration.",
                    RAFT.edit("runtime/catalog/MachineVersions", "check.awaitsMigration(entry, agreed)", "false")),
            Mutant.of(
                            "transaction-command-enters-the-log",
                            "A leader that cannot evaluate a command appends it as if it were an effect.",
                            RAFT.edit(
                                    "runtime/append/AppendAdmission",
                                    "validator.needsEvaluation(append.machine())",
                                    "false"))
                    .ruleTestsAlone(ON_REAL_MEMBERS));
}
