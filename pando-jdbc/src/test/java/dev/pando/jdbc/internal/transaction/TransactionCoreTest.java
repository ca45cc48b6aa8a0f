package dev.pando.jdbc.internal.transaction;

import static dev.pando.jdbc.internal.transaction.ScriptedMember.LEASE_MS;
import static dev.pando.jdbc.internal.transaction.ScriptedMember.OTHER;
import static dev.pando.jdbc.internal.transaction.ScriptedMember.OWNER;
import static dev.pando.jdbc.internal.transaction.ScriptedMember.caller;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.service.Attendance;
import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.PendingCommit.Decision;
import dev.pando.jdbc.internal.store.WriteLock;
import dev.pando.jdbc.internal.transaction.Caller.Stop;
import dev.pando.jdbc.internal.transaction.MemberView.Health;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Freshness;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.State;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks how a transaction obtains the write lock, waits, commits and fails, one rule per test. A
 * {@link ScriptedMember} supplies virtual time and the leader's responses. {@code caller} takes a thread's name and its
 * busy timeout in milliseconds.
 */
final class TransactionCoreTest {
    private static final long HOUR_MS = 3_600_000;

    /** How long a member keeps the lock without a transaction. */
    private static final long MAX_IDLE_MS = 500;

    /** How long a busy member keeps the lock while another member waits. */
    private static final long SHARE_MS = 20;

    /** How long a cancelled commit still waits for a leader that does not respond. */
    private static final long MIN_OUTAGE_MS = 5_000;

    private final ScriptedMember member = new ScriptedMember();

    /** Leaves the member with the lock, and without a transaction. */
    private void keepLock() {
        for (int i = 0; i < 2; i++) {
            member.commit(member.writer("earlier"));
            member.respond();
        }
    }

    @Test
    void keptLockNeedsNoRequestAndIsReleasedWhenIdle() {
        keepLock();

        TrackedTransaction next = member.begin(caller("a", 0));
        assertThat(next.state()).isEqualTo(State.RUNNING);
        assertThat(next.freshness()).isEqualTo(Freshness.CLOCK);

        member.run(() -> member.core.finish(next, caller("a", 0)));
        member.pass(MAX_IDLE_MS - 1);
        assertThat(member.inFlight).isEmpty();
        member.pass(1);
        assertThat(member.commandsInFlight()).containsExactly(DriverService.Unlock.class);
    }

    /** Returns a transaction that has read under the kept lock, and whose barrier is in flight. */
    private TrackedTransaction provingReader() {
        keepLock();
        TrackedTransaction reader = member.begin(caller("a", 0));
        assertThat(member.core.beginProof(reader)).isTrue();
        member.run(() -> member.core.finish(reader, caller("a", 0)));
        return reader;
    }

    @Test
    void barrierProvesReadsAlthoughTheSameMemberHasWrittenSince() {
        TrackedTransaction reader = provingReader();
        Head seen = member.head;
        assertThat(member.inFlight).isEmpty();

        member.commit(member.writer("b"));
        member.respond();

        assertThat(member.core.endProof(reader, seen)).isTrue();
    }

    @Test
    void barrierProvesNothingAfterAnotherMemberHasWritten() {
        TrackedTransaction reader = provingReader();
        Head seen = member.head;

        member.pass(1);
        member.otherWrites();
        member.lock = member.lock.requestedBy(new WriteLock.Request(ScriptedMember.OWNER, LEASE_MS), HOUR_MS);

        assertThat(member.core.endProof(reader, seen)).isFalse();
    }

    @Test
    void lockPassesOnOnlyAfterTheBarrier() {
        TrackedTransaction reader = provingReader();

        member.otherRequests();
        assertThat(member.inFlight).isEmpty();

        member.run(() -> member.core.endProof(reader, member.head));
        assertThat(member.commandsInFlight()).containsExactly(DriverService.Unlock.class);
    }

    @Test
    void readerBeginsNoBarrierWhileAnotherMemberWaits() {
        keepLock();
        TrackedTransaction reader = member.begin(caller("a", 0));

        member.otherRequests();

        assertThat(member.core.beginProof(reader)).isFalse();
    }

    /** A leader that cannot reach the member may then have passed the lock on. */
    @Test
    void keptLockIsNotTrustedOnceTheMemberCouldCountAsGone() {
        keepLock();
        member.pass(Attendance.GONE_AFTER_MS);

        TrackedTransaction next = member.begin(caller("a", 0));

        assertThat(next.state()).isEqualTo(State.LOCKING);
        member.respond();
        assertThat(next.freshness()).isEqualTo(Freshness.PROVEN);
    }

    @Test
    void keptLockIsNotTrustedAfterHalfALease() {
        TrackedTransaction slow = member.writer("a");
        TrackedTransaction next = member.begin(caller("b", HOUR_MS));
        member.pass(LEASE_MS / 2);

        member.run(() -> member.core.abort(slow));

        assertThat(next.state()).isEqualTo(State.LOCKING);
        member.respond();
        assertThat(next.freshness()).isEqualTo(Freshness.PROVEN);
    }

    @Test
    void busyMemberPassesTheLockOnAfterItsShare() {
        TrackedTransaction first = member.writer("a");
        TrackedTransaction next = member.begin(caller("b", HOUR_MS));
        member.otherRequests();
        member.pass(SHARE_MS);

        member.commit(first);
        member.respond();

        assertThat(member.lock.holder()).isEqualTo(OTHER);
        assertThat(next.state()).isEqualTo(State.LOCKING);
    }

    @Test
    void memberThatWasRemovedFromTheQueueAsksAgainAtOnce() {
        TrackedTransaction evicted = member.writer("a");
        member.otherWrites();
        member.otherRequests();

        member.begin(evicted, caller("a", HOUR_MS));

        assertThat(member.commandsInFlight()).containsExactly(DriverService.Lock.class);
    }

    @Test
    void tenThousandWaitersTakeTheirTurnsInOrder() {
        TrackedTransaction holder = member.writer("holder");
        List<TrackedTransaction> waiters = IntStream.range(0, 10_000)
                .mapToObj(i -> member.begin(caller("thread " + i, HOUR_MS)))
                .toList();
        member.commit(holder);

        for (TrackedTransaction waiter : waiters) {
            assertThat(waiter.state()).isEqualTo(State.RUNNING);
            member.commit(waiter);
            member.respond();
        }
        assertThat(member.head.number()).isEqualTo(10_001);
    }

    @Test
    void threadThatWaitsForItsOwnWritesFailsAfterALease() {
        TrackedTransaction outer = member.writer("a");
        TrackedTransaction inner = member.begin(caller("a", HOUR_MS));

        member.pass(LEASE_MS - 1);
        assertThat(inner.state()).isEqualTo(State.QUEUED);
        member.pass(1);

        assertThat(inner.failure()).isEqualTo(Failure.OWN_THREAD);
        assertThat(outer.state()).isEqualTo(State.RUNNING);
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void commitOnAMemberThatServesWaitsForItsOutcome(Stop stop) {
        TrackedTransaction committing = member.writer("a");
        member.commit(committing);
        member.pass(stop == Stop.CANCELLED ? MIN_OUTAGE_MS - 1 : 60_000);

        member.check(committing, stop);
        member.respond();

        assertThat(committing.state()).isEqualTo(State.ENDED);
    }

    @ParameterizedTest
    @CsvSource({"NONE,29999,COMMITTING", "INTERRUPTED,29999,COMMITTING", "CANCELLED,0,IN_DOUBT", "NONE,30000,IN_DOUBT"})
    void commitInAnOutageIsInDoubtOnlyAfterACancellationOrALongWait(Stop stop, long waitedMs, State expected) {
        TrackedTransaction committing = member.writer("a");
        member.commit(committing);
        member.health = Health.UNAVAILABLE;
        member.pass(waitedMs);

        member.check(committing, stop);

        assertThat(committing.state()).isEqualTo(expected);
    }

    @Test
    void cancelledCommitGivesUpOnALeaderThatDoesNotRespond() {
        TrackedTransaction committing = member.writer("a");
        member.commit(committing);
        member.pass(MIN_OUTAGE_MS);

        member.check(committing, Stop.CANCELLED);

        assertThat(committing.state()).isEqualTo(State.IN_DOUBT);
    }

    @Test
    void stopFailsTheHolderAndTheWaiters() {
        TrackedTransaction holder = member.writer("a");
        TrackedTransaction waiter = member.begin(caller("b", HOUR_MS));

        member.run(member.core::stop);
        member.begin(holder, caller("a", 0));

        assertThat(List.of(holder.failure(), waiter.failure())).containsOnly(Failure.STOPPED);
        assertThat(member.commandsInFlight()).containsExactly(DriverService.Unlock.class);
    }

    @Test
    void commandThatFailsWithAnUnknownOutcomeLeavesItsTransactionInDoubt() {
        TrackedTransaction committing = member.writer("a");
        member.commit(committing);

        member.run(() -> member.core.failed(member.inFlight.remove(), Decision.UNKNOWN, new IllegalStateException()));

        assertThat(committing.state()).isEqualTo(State.IN_DOUBT);
    }

    @Test
    void busyTimeoutOfZeroOutlastsARoundTrip() {
        TrackedTransaction locking = member.begin(caller("a", 0));
        member.pass(4_000);

        member.check(locking, Stop.INTERRUPTED);
        member.respond();

        assertThat(locking.state()).isEqualTo(State.RUNNING);
    }

    @ParameterizedTest
    @CsvSource({"SERVING,true,BUSY", "BEHIND,false,BUSY", "UNAVAILABLE,true,BUSY", "UNAVAILABLE,false,OUTAGE"})
    void waitForAnotherHolderIsAnOutageOnlyIfTheLeaderDoesNotRespond(Health health, boolean responds, Failure failure) {
        member.otherRequests();
        member.responds = responds;
        TrackedTransaction locking = member.begin(caller("a", 9_500));
        for (int second = 0; second < 9; second++) {
            member.pass(1_000);
            member.otherRequests();
        }
        member.responds = false;
        member.pass(500);
        member.health = health;

        member.check(locking, Stop.NONE);

        assertThat(locking.failure()).isEqualTo(failure);
    }

    @ParameterizedTest
    @CsvSource({"false,ENDED", "true,FAILED"})
    void endWithoutACommitSharesTheFateOfTheCommitsThatItHasSeen(boolean isLost, State expected) {
        TrackedTransaction first = member.writer("a");
        TrackedTransaction next = member.begin(caller("b", HOUR_MS));
        member.commit(first);
        next.dependOn(member.chain());

        member.run(() -> member.core.finish(next, caller("b", 0)));
        member.check(next, Stop.INTERRUPTED);
        assertThat(next.state()).isEqualTo(State.CONFIRMING);
        if (isLost) {
            member.otherWrites();
        }
        member.respond();

        assertThat(next.state()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0,ENDED", "1,CONFIRMING"})
    void readsThatMatchDifferentDurableStatesDependOnThePendingCommits(int secondState, State expected) {
        TrackedTransaction first = member.writer("a");
        TrackedTransaction next = member.begin(caller("b", HOUR_MS));
        member.commit(first);
        Chain beneath = member.chain();
        next.noteMatch(beneath, new Head(0, 0));
        next.noteMatch(beneath, new Head(secondState, 0));

        member.run(() -> member.core.finish(next, caller("b", 0)));

        assertThat(next.state()).isEqualTo(expected);
    }

    @Test
    void slowMigrationKeepsItsTurnAndTheLock() {
        member.responds = true;
        TrackedTransaction migration = member.begin(new TrackedTransaction(new MigrationLock()), caller("tool", 0));
        member.pass(1);
        TrackedTransaction other = member.begin(caller("other", HOUR_MS));

        for (int i = 0; i < 70; i++) {
            member.pass(LEASE_MS);
            member.otherRequests();
        }

        assertThat(member.lock.holder()).isEqualTo(OWNER);
        assertThat(List.of(migration.state(), other.state())).containsExactly(State.RUNNING, State.QUEUED);
    }

    @Test
    void migrationThatHasCommittedKeepsTheLockThroughALongPauseAndThenReleasesIt() {
        MigrationLock lock = new MigrationLock();
        TrackedTransaction migration = member.begin(new TrackedTransaction(lock), caller("tool", 0));
        member.respond();
        member.commit(migration);
        member.respond();

        member.pass(59 * LEASE_MS);
        member.otherRequests();
        assertThat(member.lock.holder()).isEqualTo(OWNER);

        member.run(() -> member.core.release(lock));
        member.respond();
        assertThat(member.lock.holder()).isEqualTo(OTHER);
    }

    @Test
    void commitOfAMigrationsSecondConnectionDoesNotPassTheLockOn() {
        member.begin(new TrackedTransaction(new MigrationLock()), caller("tool", 0));
        member.respond();
        member.otherRequests();

        member.commit(member.writer("tool"));
        member.respond();

        assertThat(member.head.number()).isEqualTo(1);
        assertThat(member.lock.holder()).isEqualTo(OWNER);
    }

    @Test
    void migrationCommitsNothingAfterAnotherMembersWrite() {
        TrackedTransaction migration = member.begin(new TrackedTransaction(new MigrationLock()), caller("tool", 0));
        member.respond();
        member.otherWrites();

        member.commit(migration);

        assertThat(migration.failure()).isEqualTo(Failure.LOST_MIGRATION_LOCK);
        assertThat(member.commandsInFlight()).doesNotContain(DriverService.Commit.class);
    }
}
