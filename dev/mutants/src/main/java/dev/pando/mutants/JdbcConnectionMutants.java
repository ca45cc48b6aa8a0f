package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.JDBC;

import java.util.List;

/** Faults in the rules that keep a JDBC connection from losing, repeating or inventing a write. */
final class JdbcConnectionMutants {
    private JdbcConnectionMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "jdbc-read-shows-a-pending-commit",
                    "A read before the first write returns data that may still be lost.",
                    JDBC.edit("internal/connection/SqlTransaction", "durable.outcome.isSameAs(outcome)", "true")),
            Mutant.of(
                    "jdbc-error-rests-on-a-pending-commit",
                    "A statement fails because of a commit that may still be lost.",
                    JDBC.edit(
                            "internal/connection/SqlTransaction",
                            "(hasWritten && outcome.error() == null)",
                            "hasWritten")),
            Mutant.of(
                    "jdbc-shows-a-result-of-a-lost-commit",
                    "A statement that has waited for a commit ignores its rejection.",
                    JDBC.edit(
                            "internal/connection/SqlTransaction",
                            "if (!beneath.isDurable()) {\ndraft().retract",
                            "if (false) { draft().retract")),
            Mutant.of(
                    "jdbc-mixes-durable-states",
                    "Reads of two durable states need no confirmation.",
                    JDBC.edit(
                            "internal/transaction/TrackedTransaction",
                            "(matched != null && !matched.equals(durable))",
                            "false")),
            Mutant.of(
                    "jdbc-restarts-without-its-data",
                    "A pool's next connection creates an empty cluster after the directory has vanished.",
                    JDBC.edit("internal/member/EmbeddedMember", "expectsData = true;", "")),
            Mutant.of(
                    "jdbc-survives-a-failed-rollback",
                    "A pool lends out a connection that it has not reset.",
                    JDBC.edit("internal/connection/DriverBackend", "limits.closeFor(failure);", "")),
            Mutant.of(
                    "jdbc-survives-an-unknown-outcome",
                    "A connection stays open although its commit is in doubt.",
                    JDBC.edit("internal/connection/Errors", "limits.closeFor(unknown);", "")),
            Mutant.of(
                    "jdbc-calls-an-unknown-outcome-a-failure",
                    "A caller retries a commit that may take effect.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore",
                            "commit.decision() == Decision.UNKNOWN && commit.hasChanges()",
                            "false")),
            Mutant.of(
                    "jdbc-calls-a-timed-out-commit-a-failure",
                    "A caller retries a commit that is still in flight.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore",
                            "transaction.state() == State.COMMITTING && awaited != null && awaited.hasChanges()",
                            "false")),
            Mutant.of(
                    "jdbc-gives-up-a-healthy-commit",
                    "A cancellation makes an outcome unknown without an outage.",
                    JDBC.edit(
                            "internal/transaction/Deadlines",
                            "hasGivenUp && waitedNanos >= MIN_OUTAGE_NANOS",
                            "hasGivenUp")),
            Mutant.of(
                    "jdbc-interrupt-ends-a-commit",
                    "An interrupt makes an outcome unknown.",
                    JDBC.edit(
                            "internal/transaction/Deadlines",
                            "boolean hasGivenUp = stop == Stop.CANCELLED",
                            "boolean hasGivenUp = stop != Stop.NONE")),
            Mutant.of(
                    "jdbc-busy-timeout-ends-a-commit",
                    "A short busy_timeout makes an outcome unknown.",
                    JDBC.edit(
                            "internal/transaction/Deadlines",
                            "Math.max(caller.busyNanos(), MIN_UNKNOWN_NANOS)",
                            "caller.busyNanos()")),
            Mutant.of(
                    "jdbc-calls-a-lock-wait-an-outage",
                    "A wait for another writer is reported as a lost majority.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore",
                            "commands.unansweredNanos(nowNanos) >= UNANSWERED_NANOS",
                            "true")),
            Mutant.of(
                    "jdbc-loses-an-interrupt",
                    "A thread loses its interrupt status while it waits.",
                    JDBC.edit("internal/connection/CallLimits", "Thread.currentThread().interrupt();", "")),
            Mutant.of(
                    "jdbc-failed-prepare-starts-a-transaction",
                    "A pool's next borrower reads an old snapshot.",
                    JDBC.edit("internal/connection/DriverBackend", "return runAlone(read);", "return run(read);")),
            Mutant.of(
                    "jdbc-test-query-keeps-the-lock",
                    "An idle connection in a pool blocks all writers.",
                    JDBC.edit(
                            "internal/connection/DriverBackend",
                            "statementsBefore == 0 && statements == 1 ? transaction : null",
                            "null")),
            Mutant.of(
                    "jdbc-ignored-result-ends-a-transaction",
                    "A transaction loses the lock after a real read.",
                    JDBC.edit(
                            "internal/connection/DriverBackend",
                            "statementsBefore == 0 && statements == 1 ?",
                            "statements == 1 ?")),
            Mutant.of(
                    "jdbc-waits-on-a-lost-place",
                    "A member waits a lease for a place that it no longer has.",
                    JDBC.edit(
                            "internal/transaction/MemberLock",
                            "state = State.UNCERTAIN; // a renewal",
                            "state = State.QUEUED; // a renewal")),
            Mutant.of(
                    "jdbc-takes-the-turn-from-its-own-writes",
                    "A shared worker makes another thread's transaction fail.",
                    JDBC.edit("internal/transaction/Turns", " && holder.access() != Access.WRITTEN", "")),
            Mutant.of(
                    "jdbc-commits-a-failed-transaction",
                    "A commit succeeds although the lost lock has failed its transaction.",
                    JDBC.edit(
                            "internal/connection/SqlTransaction",
                            "if (life.state() == TrackedTransaction.State.ENDED) {",
                            "if (life.isOver()) {")),
            Mutant.of(
                    "jdbc-cancels-another-statement",
                    "A late cancellation stops a pool's next borrower.",
                    JDBC.edit(
                            "internal/connection/CallLimits",
                            "if (statement.equals(running)) {\n            cancelled = statement;",
                            "if (running != null) {\n            cancelled = running;")),
            Mutant.of(
                    "jdbc-commits-half-a-transaction",
                    "The writes after a statement's rollback commit without the earlier ones.",
                    JDBC.edit("internal/connection/DriverBackend", "losesWrites && isInTransaction", "false")),
            Mutant.of(
                    "jdbc-hides-a-partial-batch",
                    "A caller repeats a batch whose first entries are committed.",
                    JDBC.edit("internal/connection/StandInBackend", "commitsInCall == 0 ?", "true ?")),
            Mutant.of(
                    "jdbc-migration-has-an-ordinary-lease",
                    "Another instance runs the migration of a paused one again.",
                    JDBC.edit("internal/transaction/TransactionCore", "lock.beginMigration();", "")),
            Mutant.of(
                    "jdbc-migration-lock-is-not-renewed",
                    "Another instance runs a slow migration again.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore",
                            "migration == null ? releaseIfUnused() : keepFor(migration)",
                            "migration == null ? releaseIfUnused() : NEVER")),
            Mutant.of(
                    "jdbc-migration-lock-is-passed-on",
                    "A second connection's commit lets another instance run the migration.",
                    JDBC.edit("internal/transaction/TransactionCore", "migration != null || proofs > 0", "proofs > 0")),
            Mutant.of(
                    "jdbc-migration-loses-its-turn",
                    "A slow migration counts as stalled.",
                    JDBC.edit("internal/transaction/Turns", " && !holder.isMigration()", "")),
            Mutant.of(
                    "jdbc-migration-admits-other-threads",
                    "A migration overwrites the commit of another thread.",
                    JDBC.edit(
                            "internal/transaction/MigrationLock",
                            "return own.isOver() && !other.isMigration();",
                            "return !other.isMigration();")),
            Mutant.of(
                    "jdbc-migration-admits-a-second-tool",
                    "Two tools in one process run the same migration.",
                    JDBC.edit(
                            "internal/transaction/MigrationLock",
                            "return own.isOver() && !other.isMigration();",
                            "return own.isOver();")),
            Mutant.of(
                    "jdbc-migration-continues-without-its-lock",
                    "A migration is applied after another instance has run it.",
                    JDBC.edit("internal/transaction/MigrationLock", "state = State.LOST;", "")));
}
