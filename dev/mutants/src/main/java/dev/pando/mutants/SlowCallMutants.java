package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.SERVICE;
import static dev.pando.mutants.SourceModule.SQLITE;

import java.util.List;

/** Mutants of the rules for handler timeouts, overload and overdue deadlines. */
final class SlowCallMutants {
    private SlowCallMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "overdue-handler-is-not-abandoned",
                    "A handler that never returns holds its leader.",
                    RAFT.edit("runtime/statemachine/overdue/AbandonedRuns", "if (thread != null) {", "if (false) {")),
            Mutant.of(
                    "overdue-spinning-handler-runs-again",
                    "Each command of a spinning type takes another CPU.",
                    RAFT.edit("runtime/statemachine/overdue/AbandonedRuns", "return usesCpu ?", "return false ?")),
            Mutant.of(
                    "overdue-threads-are-unbounded",
                    "A handler holds any number of blocked threads.",
                    RAFT.edit(
                            "runtime/statemachine/overdue/AbandonedRuns",
                            "earlier.size() >= MAX_PER_HANDLER",
                            "false")),
            Mutant.of(
                    "overdue-leader-keeps-leading",
                    "A leader rejects commands that another could run.",
                    RAFT.edit("runtime/leadership/LeaderPriorityMonitor", "|| health.prefersAnotherLeader()", "")),
            Mutant.of(
                    "overdue-leadership-bounces",
                    "Members with spinning handlers pass the leadership around.",
                    RAFT.edit("runtime/health/ClusterHealth", " || local.prefersAnotherLeader()", "")),
            Mutant.of(
                    "overdue-sql-keeps-its-statements",
                    "An abandoned handler's open result stays on the connection.",
                    SQLITE.edit(
                            "internal/jdbc/Connections",
                            "pool.releaseAll();",
                            "if (!run.isRevoked()) pool.releaseAll();")),
            Mutant.of(
                    "overdue-sql-stream-blocks-in-the-driver",
                    "A handler whose parameter blocks cannot be abandoned.",
                    SQLITE.edit(
                            "internal/jdbc/JdbcProxy", "StreamArguments.readAhead(method, arguments)", "arguments")),
            Mutant.of(
                    "overload-leader-runs-unwanted-commands",
                    "The leader runs a command after its caller has given up.",
                    RAFT.edit(
                            "runtime/append/CallerDeadlines",
                            "waitedNanos(nowNanos) >= timeoutNanos(sequence)",
                            "false")),
            Mutant.of(
                    "overload-sender-keeps-the-excess",
                    "A sender rejects no command early.",
                    RAFT.edit("internal/command/CallShedder", "if (isLate) {", "if (false) {")),
            Mutant.of(
                    "overload-leader-keeps-the-excess",
                    "The leader rejects no command early.",
                    RAFT.edit("runtime/append/BacklogSweep", "deadlines.markLate(command.sequence());", "")),
            Mutant.of(
                    "overload-is-assumed-without-proof",
                    "Quick commands behind slow ones are rejected.",
                    RAFT.edit(
                            "internal/command/OverloadRule",
                            "longestWaitNanos >= timeoutNanos * WAITED_SHARE",
                            "true")),
            Mutant.of(
                    "overload-withdrawal-is-not-sent",
                    "The leader does not learn that a caller has cancelled.",
                    RAFT.edit("internal/command/CallShedder", "hasNews = true;", "")),
            Mutant.of(
                    "overload-serves-leaving-callers-in-order",
                    "Each command starts just before its caller leaves.",
                    RAFT.edit("internal/command/CallShedder", "if (leaving.areLeaving(nowNanos)) {", "if (false) {")),
            Mutant.of(
                    "overload-serves-leaving-readers-in-order",
                    "Each query starts just before its caller leaves.",
                    RAFT.edit("runtime/statemachine/query/ReadQueue", "isNewestFirst ?", "false ?")),
            Mutant.of(
                    "overload-unsent-results-have-no-bound",
                    "Clients that have paused fill the heap with their results.",
                    RAFT.edit("runtime/read/QueryResponder", "fits ?", "true ?")),
            Mutant.of(
                    "overload-renewal-waits-for-all-sessions",
                    "A renewal behind its holder's command waits for a turn of every session.",
                    RAFT.edit("runtime/append/EvaluationQueue", "urgent.isEmpty() ?", "true ?")),
            Mutant.of(
                    "overdue-deadlines-run-one-for-each-batch",
                    "Each deadline waits for the commit of the one before.",
                    SERVICE.edit("timers/DeadlineEvaluator", "!isFirst && !hasMovedOn()", "!isFirst")),
            Mutant.of(
                    "overdue-deadlines-starve-commands",
                    "Slow deadlines run before every command.",
                    SERVICE.edit("timers/DeadlineShare", "return balanceNanos > 0;", "return true;")),
            Mutant.of(
                    "overdue-deadlines-are-starved",
                    "Quick deadlines get one short turn after each slow command.",
                    SERVICE.edit("timers/DeadlineShare", "Math.max(TURN_NANOS, commandNanos)", "TURN_NANOS")));
}
