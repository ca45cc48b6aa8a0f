package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.JDBC;

import java.util.List;

/** Faults in the rules that keep the JDBC driver's transactions serializable. */
final class DriverMutants {
    private DriverMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "driver-commit-ignores-its-base",
                    "The leader does not ask for a new draft of a commit that was drafted on an earlier state.",
                    JDBC.edit("internal/store/Decisions", "!commit.base().equals(head)", "false")),
            Mutant.of(
                    "driver-barrier-proves-any-read",
                    "A reader commits although another member had written before it.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore", " && view.grant().equals(transaction.grant)", "")),
            Mutant.of(
                    "driver-lock-passes-before-the-barrier",
                    "A member releases the lock while a reader's barrier still needs it.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore",
                            "!turns.isUnused() || proofs > 0 ||",
                            "!turns.isUnused() ||")),
            Mutant.of(
                    "driver-verified-run-replaces-another-commit",
                    "A former leader keeps its verified run instead of the commit that the log has.",
                    JDBC.edit("internal/store/VerifiedCommits", " && commits.get(reached).head().equals(next)", "")),
            Mutant.of(
                    "driver-verified-run-keeps-a-draft",
                    "A draft that was made after a verified run is committed with it.",
                    JDBC.edit("internal/store/SharedWriter", "isBaseVerified && tip.equals(base)", "true")),
            Mutant.of(
                    "driver-verified-run-is-applied-late",
                    "A batch that ends between two verified commits lacks the first.",
                    JDBC.edit("internal/store/DriverStore", "endBatch() {\n        verified.flush();", "endBatch() {")),
            Mutant.of(
                    "driver-commit-is-not-verified",
                    "The leader accepts changes that no member can apply.",
                    JDBC.edit("internal/store/Decisions", "store.verified.verify(attempt, commit);", "")),
            Mutant.of(
                    "driver-handlers-ignore-the-lock",
                    "A declared command changes what an open transaction has read.",
                    JDBC.edit(
                            "internal/store/DriverStore",
                            "return decisions().admit(session, timeMs);",
                            "return new Admission(0, new byte[0]);")),
            Mutant.of(
                    "driver-handlers-changes-are-no-commit",
                    "A draft does not notice a declared command.",
                    JDBC.edit(
                            "internal/store/DriverStore",
                            "leaderDateMs, batchHead.afterHandler());",
                            "leaderDateMs, batchHead);")),
            Mutant.of(
                    "driver-releases-a-kept-lock",
                    "Two instances run the same migration.",
                    JDBC.edit("internal/connection/DriverBackend", "Boolean.parseBoolean(value)", "false")),
            Mutant.of(
                    "driver-draft-ignores-other-results",
                    "A transaction commits although its statements now have other results.",
                    JDBC.edit("internal/connection/Draft", " && seen.get(i).isSame.test(again)", "")),
            Mutant.of(
                    "driver-draft-ignores-earlier-reads",
                    "What a transaction has read before its first write does not count.",
                    JDBC.edit("internal/connection/SnapshotReads", "seen.equals(head)", "true")),
            Mutant.of(
                    "driver-draft-ignores-later-commits",
                    "A dropped draft repeats only its writes on a later state.",
                    JDBC.edit("internal/connection/Draft", " && isSameState", "")),
            Mutant.of(
                    "driver-draft-draws-new-random-numbers",
                    "A stalled transaction with random values always fails.",
                    JDBC.edit(
                            "internal/connection/DraftAttempt",
                            "store = current;\nrandomBytes = null;",
                            "store = current;")),
            Mutant.of(
                    "driver-read-needs-no-barrier",
                    "A read misses an acknowledged commit.",
                    JDBC.edit(
                            "internal/connection/SqlTransaction",
                            "context.database.barrier(context.options.consistency(), limits);",
                            "")),
            Mutant.of(
                    "driver-state-is-named-by-its-number",
                    "A commit that builds on a rejected one is accepted.",
                    JDBC.edit(
                            "internal/store/Decisions",
                            "!commit.base().equals(head)",
                            "commit.base().number() != head.number()")),
            Mutant.of(
                    "driver-read-misses-pending-commits",
                    "A transaction reads the applied state beneath a pending commit.",
                    JDBC.edit("internal/connection/Draft", "if (chain.isEmpty()) {", "if (true) {")),
            Mutant.of(
                    "driver-reader-outruns-a-pending-commit",
                    "A transaction ends although a commit that it has read may still fail.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore",
                            "seen == null ? Decision.ACCEPTED : seen.decision()",
                            "Decision.ACCEPTED")),
            Mutant.of(
                    "driver-rollback-confirms-no-read",
                    "An application acts on a commit that has failed, after its own rollback.",
                    JDBC.edit(
                            "internal/connection/DriverBackend",
                            "transaction.rollBack();",
                            "limits.requireNotStopped();")),
            Mutant.of(
                    "driver-snapshot-follows-a-rejected-commit",
                    "One transaction reads two different states.",
                    JDBC.edit(
                            "internal/connection/SqlTransaction",
                            "seen != null && !seen.tip().equals(snapshot.head)",
                            "false")),
            Mutant.of(
                    "driver-draft-mixes-foreign-keys",
                    "A transaction fails behind a pending commit with another setting.",
                    JDBC.edit("internal/store/Chain", "return hasSameKeys && ", "return ")),
            Mutant.of(
                    "driver-slow-statement-holds-pending-commits",
                    "A commit waits for the slow statement of a later transaction.",
                    JDBC.edit("internal/connection/DraftAttempt", "runningNanos > MAX_DELAY_NANOS", "false")),
            Mutant.of(
                    "driver-keeps-no-lock",
                    "A lone writer pays for two commits.",
                    JDBC.edit("internal/transaction/MemberLock", "hasWaiters || isOnlyUser", "hasWaiters")),
            Mutant.of(
                    "driver-idle-member-keeps-the-lock",
                    "Writers wait for a lease after an idle member dies.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore",
                            "turns.idleSinceNanos() + MAX_IDLE_NANOS",
                            "NEVER")),
            Mutant.of(
                    "driver-kept-lock-outlives-its-lease",
                    "A lagging member reads under a lock that has expired.",
                    JDBC.edit(
                            "internal/transaction/TransactionCore",
                            "lock.state() == MemberLock.State.HELD && lock.isCertain(nowNanos)",
                            "lock.state() == MemberLock.State.HELD")),
            Mutant.of(
                    "driver-kept-lock-needs-no-proof",
                    "A transaction that only reads relies on the clock alone.",
                    JDBC.edit(
                            "internal/connection/SqlTransaction",
                            "seen == null || !needsProof() || prove(seen)",
                            "true")),
            Mutant.of(
                    "driver-turn-never-ends",
                    "A busy member starves the others.",
                    JDBC.edit("internal/transaction/MemberLock", "hasWaiters && hasTime", "hasWaiters")),
            Mutant.of(
                    "driver-lone-write-trusts-an-outdated-error",
                    "A lagging member reports a violation that the latest state lacks.",
                    JDBC.edit("internal/connection/SqlTransaction", " || !isOnLatestDurableState()", "")),
            Mutant.of(
                    "driver-idle-snapshot-stays-pinned",
                    "A read misses a commit of its own process.",
                    JDBC.edit("internal/store/Snapshots", "keep(idle.removeLast());", "")),
            Mutant.of(
                    "driver-read-joins-an-earlier-barrier",
                    "A read misses a commit that was acknowledged after the barrier was sent.",
                    JDBC.edit(
                            "internal/connection/Barriers",
                            "send(following);",
                            "following.forEach(read -> read.complete(true));")));
}
