package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that harm an application whose queries or commands are slow. */
final class SlowApplicationMutants {
    private SlowApplicationMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "store-query-is-interrupted",
                    "An abandoned query is interrupted although its store allows no interrupts.",
                    RAFT.edit(
                            "runtime/statemachine/query/RunningQueries",
                            "isInterruptDue && query.mayInterrupt",
                            "isInterruptDue")),
            Mutant.of(
                    "store-read-is-interrupted",
                    "An abandoned concurrent read is interrupted although its state machine has a directory.",
                    RAFT.edit(
                            "runtime/statemachine/instance/HostedMachine",
                            ".orElse(store == null);",
                            ".orElse(true);")),
            Mutant.of(
                    "cancel-action-outlives-its-query",
                    "An action runs after its query has returned, and may cancel a command's statement.",
                    RAFT.edit("internal/call/QueryCancellation", "if (hasEnded) {", "if (actions.isEmpty()) {")),
            Mutant.of(
                    "client-restarts-a-running-query",
                    "A client takes a slow query to the next member.",
                    RAFT.edit(
                            "client/request/QueryWatchdog",
                            "connection.reports(PeerReport.QUERY_RUNNING)",
                            "pendingQueries < 0")),
            Mutant.of(
                    "waiting-append-restarts-a-query",
                    "An append that waits behind a slow query makes the client take that query to the next member.",
                    RAFT.edit("client/append/RetryPacer", "!link.shouldStayForQuery()", "link.isUp()")),
            Mutant.of(
                    "batch-is-unbounded",
                    "A backlog of slow commands is applied as one batch.",
                    RAFT.edit("runtime/statemachine/BatchLimit", "isReached = true;", "isReached = false;")),
            Mutant.of(
                    "shared-backlog-makes-all-unready",
                    "A backlog that all members share counts as each member's lag.",
                    RAFT.edit(
                            "runtime/node/ReadinessCheck", "return Math.min(ownBacklog, othersBacklog);", "return 0;")),
            Mutant.of(
                    "own-backlog-is-excused",
                    "A member that is slower than the others stays ready.",
                    RAFT.edit(
                            "runtime/node/ReadinessCheck",
                            "return Math.min(ownBacklog, othersBacklog);",
                            "return ownBacklog;")),
            Mutant.of(
                    "replaying-member-is-ready",
                    "A member counts as ready while it replays its log.",
                    RAFT.edit(
                            "runtime/node/ReadinessCheck",
                            "machines == null || !hasCaughtUpOnce()",
                            "machines == null")));
}
