package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of the queue in which the leader evaluates the commands of transactional services. */
final class EvaluationMutants {
    private EvaluationMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "evaluation-before-the-last-batch-is-applied",
                    "A batch does not see the effects of the previous one.",
                    RAFT.edit(
                            "runtime/append/EvaluationQueue",
                            "lastEffectIndex = node.core().lastIndex();\n            payloads",
                            "payloads")),
            Mutant.of(
                    "evaluation-before-earlier-terms-are-applied",
                    "A new leader evaluates while its state machine lags.",
                    RAFT.edit("runtime/append/EvaluationQueue", "lastEffectIndex = node.appliedIndex();", "")),
            Mutant.of(
                    "evaluation-during-a-replay",
                    "A leader evaluates on a store that it is still rebuilding.",
                    RAFT.edit("runtime/statemachine/evaluation/BatchEvaluator", "|| !machines.isCaughtUp()", "")),
            Mutant.of(
                    "evaluation-before-the-baseline-is-applied",
                    "After an upgrade, a leader runs the first handlers by the rules of an earlier level.",
                    RAFT.edit(
                            "runtime/statemachine/evaluation/BatchEvaluator",
                            "machines.configuration().level() < node.config().levelForWrites()",
                            "false")),
            Mutant.of(
                    "evaluation-outlives-its-leadership",
                    "A leader appends a batch from its earlier term.",
                    RAFT.edit("runtime/append/EvaluationQueue", "batch.cancel();", "return;")),
            Mutant.of(
                    "evaluation-continues-after-a-discarded-effect",
                    "Effects that were built on a discarded one are appended.",
                    RAFT.edit(
                            "runtime/append/EvaluationQueue",
                            "break;\n            }\n            List<byte[]> payloads",
                            "results.remove(); continue; } List<byte[]> payloads")),
            Mutant.of(
                    "evaluation-rejects-appended-commands",
                    "A client repeats a command that is in the log, because the rest of its packet was rejected.",
                    RAFT.edit("runtime/append/ReceivedAppend", "acceptedEnd = sequence;", "")),
            Mutant.of(
                    "evaluation-queues-a-retry",
                    "The queue forgets the sequence numbers that it holds.",
                    RAFT.edit("runtime/append/EvaluationQueue", "request.endSequence() <= next", "false"),
                    RAFT.edit(
                            "runtime/append/EvaluationQueue",
                            "for (; sequence <",
                            "for (sequence = append.firstSequence(); sequence <")),
            Mutant.of(
                    "evaluation-repeats-after-a-full-log",
                    "A full log discards effects, so their handlers run again.",
                    RAFT.edit(
                            "runtime/append/EvaluationQueue",
                            "if (!isAppended) {",
                            "if (!isAppended) { batch = null;")),
            Mutant.of(
                    "evaluation-repeats-after-a-failed-transfer",
                    "A leadership transfer discards effects even if it fails.",
                    RAFT.edit(
                            "runtime/append/EvaluationQueue",
                            "if (evaluated.dueMs.isEmpty()) {",
                            "if (evaluated.dueMs.isEmpty() || !admission.isAccepting()) {")),
            Mutant.of(
                    "evaluation-skipped-by-a-leader-without-the-service",
                    "A caller's command enters the log as an effect.",
                    RAFT.edit(
                            "runtime/catalog/CommandValidator",
                            "MachineKinds.isTransactional(entry.kind())",
                            "evaluated.contains(machine)")),
            Mutant.of(
                    "evaluation-below-the-baseline",
                    "Commands and effects enter a log that is below the baseline protocol level.",
                    RAFT.edit(
                            "runtime/catalog/CommandValidator",
                            "node.configuration().level() < node.config().levelForWrites()",
                            "false")),
            Mutant.of(
                    "evaluation-backlog-delays-a-members-renewal",
                    "A member numbers all its commands at once.",
                    RAFT.edit("runtime/append/MemberSession", "pace.admits(window.size(), loop.nanoTime())", "true")),
            Mutant.of(
                    "evaluation-backlog-delays-a-clients-renewal",
                    "A client numbers all its commands at once.",
                    RAFT.edit("client/append/ServicePacer", "pace.admits(window.size(), loop.nanoTime())", "true")),
            Mutant.of(
                    "evaluation-batch-has-no-time-bound",
                    "Other state machines wait for all queued handlers.",
                    RAFT.edit(
                            "runtime/statemachine/evaluation/BatchEvaluator",
                            "loop.nanoTime() - startNanos >= MAX_BATCH_NANOS",
                            "false")),
            Mutant.of(
                    "evaluation-counts-as-stuck",
                    "A long migration or a slow handler moves the leadership.",
                    RAFT.edit("runtime/statemachine/StuckMonitor", "timeout.isRunning()", "false")),
            Mutant.of(
                    "evaluation-never-counts-as-stuck",
                    "A leader keeps leading while a handler ignores its timeout.",
                    RAFT.edit(
                            "runtime/statemachine/overdue/CallTimeout",
                            "run != null && !run.isOverdue()",
                            "run != null")),
            Mutant.of(
                    "evaluation-timeout-interrupts-the-logger",
                    "The interrupt of a handler that has already failed closes a logger's file.",
                    RAFT.edit(
                            "runtime/statemachine/evaluation/BatchEvaluator",
                            "timeout.endCall(machine.type().name()); //",
                            "//")),
            Mutant.of(
                    "evaluation-waiting-session-is-evicted",
                    "A new session evicts one whose command waits, and so discards its batch.",
                    RAFT.edit("runtime/session/EvictionPolicy", "!isWaiting.test(session.id())", "true")),
            Mutant.of(
                    "evaluation-queue-is-unbounded",
                    "The leader holds any number of commands.",
                    RAFT.edit("runtime/append/EvaluationQueue", "!lines.hasCapacityFor(append)", "false")),
            Mutant.of(
                    "evaluation-lets-its-group-quiesce",
                    "A leader stops ticking while a handler runs.",
                    RAFT.edit(
                            "runtime/append/EvaluationQueue", "return batch == null && lines.isEmpty() &&", "return")),
            Mutant.of(
                    "evaluation-of-a-failed-migration-keeps-its-group-awake",
                    "A group never quiesces after a migration has failed.",
                    RAFT.edit("runtime/catalog/MachineVersions", " && !awaitsOnlyMigration(own)", "")),
            Mutant.of(
                    "evaluation-deadline-does-not-wake-its-group",
                    "A quiescent leader misses a transactional service's deadline.",
                    RAFT.edit(
                            "runtime/statemachine/TimerScheduler",
                            "reduce(evaluationDueMs.getAsLong(),",
                            "reduce(StateMachine.NO_DEADLINE,")));
}
