package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.recipes.ThreeMembers.Submitted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Waiting for a lock and holding it, on members and clients in virtual time. */
@Tag("slow")
final class LockSimulationTest {
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration HOUR = Duration.ofHours(1);

    private ThreeMembers<LockCommand, LockCommand.Result> members = cluster(1);

    private static ThreeMembers<LockCommand, LockCommand.Result> cluster(long seed) {
        return new ThreeMembers<>(seed, ReplicatedLock.type("l"), number -> new LockMachine());
    }

    private ReplicatedLock locks(Route route, int member) {
        return new ReplicatedLock(members.handle(route, member));
    }

    private CompletableFuture<Optional<LockHandle>> acquire(ReplicatedLock locks, Duration lease, Duration timeout) {
        return locks.acquisition("lock", "me", lease, timeout, members.newTimer())
                .result();
    }

    /** Starts to wait, and returns once the caller is queued. */
    private CompletableFuture<Optional<LockHandle>> join(ReplicatedLock locks, Duration lease, Duration timeout) {
        CompletableFuture<Optional<LockHandle>> waiting = acquire(locks, lease, timeout);
        members.runFor(200);
        assertThat(waiting).isNotDone();
        return waiting;
    }

    /** Takes the lock with a lease that never ends, so that the holder causes no writes. */
    private long block(ReplicatedLock locks) {
        return members.await(locks.tryLockAsync("lock", "blocker", Long.MAX_VALUE))
                .holder()
                .token();
    }

    @ParameterizedTest
    @EnumSource
    void waitersWriteNothingAndAreServedInOrderByTheReleaseAlone(Route route) {
        ReplicatedLock locks = locks(route, 1);
        long token = block(locks);
        List<CompletableFuture<Optional<LockHandle>>> queued = new ArrayList<>();
        for (int member : new int[] {2, 0, 1}) {
            queued.add(join(locks(route, member), LEASE, HOUR));
        }
        long lastIndex = members.lastIndex();
        members.runFor(2_000);
        assertThat(members.lastIndex()).isEqualTo(lastIndex);

        CompletableFuture<?> unused = locks.unlockAsync("lock", token);
        for (int i = 0; i < queued.size(); i++) {
            LockHandle handle = members.await(queued.get(i)).orElseThrow();
            assertThat(members.lastIndex()).isEqualTo(lastIndex + i + 1);
            assertThat(queued.subList(i + 1, queued.size())).noneMatch(CompletableFuture::isDone);
            assertThat(handle.token()).isGreaterThan(token);
            token = handle.token();
            unused = handle.closeAsync();
        }
    }

    @ParameterizedTest
    @EnumSource
    void afterALongWaitTheLockIsRenewedFirstAndThenHeldUntilClosed(Route route) {
        ReplicatedLock locks = locks(route, 1);
        long token = block(locks);
        CompletableFuture<Optional<LockHandle>> waiting = join(locks, LEASE, HOUR);
        long lastIndex = members.lastIndex();
        members.runFor(30_000);
        assertThat(members.lastIndex()).isEqualTo(lastIndex);

        CompletableFuture<?> unused = locks.unlockAsync("lock", token);
        LockHandle handle = members.await(waiting).orElseThrow();
        members.runFor(20_000);
        assertThat(handle.isHeld()).isTrue();
        assertThat(holder(locks).map(LockHolder::token)).contains(handle.token());
        members.await(handle.closeAsync());
        assertThat(handle.isHeld()).isFalse();
        assertThat(holder(locks)).isEmpty();
        members.runFor(5_000);
        assertThat(handle.lost()).isNotDone();
    }

    @ParameterizedTest
    @EnumSource
    void briefHoldOfAShortLeaseWritesNoRenewal(Route route) {
        ReplicatedLock locks = locks(route, 1);
        LockHandle handle = members.await(acquire(locks, LEASE, HOUR)).orElseThrow();
        long lastIndex = members.lastIndex();

        members.runFor(20);
        members.await(handle.closeAsync());
        members.runFor(1_000);

        assertThat(members.lastIndex()).isEqualTo(lastIndex + 1);
    }

    @ParameterizedTest
    @EnumSource
    void longLeaseSurvivesAnOutageThatBeginsAtTheGrant(Route route) {
        ReplicatedLock locks = locks(route, 1);
        LockHandle handle =
                members.await(acquire(locks, Duration.ofMinutes(1), HOUR)).orElseThrow();

        members.isolate(0);
        members.isolate(1);
        members.runFor(5_000);
        members.heal();
        members.runFor(60_000);

        assertThat(handle.isHeld()).isTrue();
        assertThat(holder(locks).map(LockHolder::token)).contains(handle.token());
    }

    @ParameterizedTest
    @MethodSource("dev.pando.recipes.ThreeMembers#seeds")
    void manyLocksShareTheirRenewalsAndAreLostIndividuallyWhileLeadersCrash(long seed) {
        members = cluster(seed);
        ReplicatedLock locks = locks(Route.CLIENT, 1);
        List<LockHandle> handles = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            LockAcquisition call = locks.acquisition("l" + i, "me", Duration.ofSeconds(30), HOUR, members.newTimer());
            handles.add(members.await(call.result()).orElseThrow());
            members.runFor(100);
        }
        long lastIndex = members.lastIndex();
        members.runFor(30_000);
        assertThat(members.lastIndex() - lastIndex)
                .isLessThan(100); // for 300 renewals, with the entries that carry time

        members.await(locks.unlockAsync("l7", handles.get(7).token()));
        for (int i = 0; i < 3; i++) {
            members.crashLeader();
            members.runFor(17_000);
        }

        assertThat(handles).filteredOn(handle -> handle.lost().isDone()).containsExactly(handles.get(7));
        assertThat(members.await(locks.listAsync("", null, 100, Consistency.LINEARIZABLE)))
                .hasSize(99);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartedMemberRemovesOnlyTheWaitersOfItsEarlierRun(boolean waitsAgain) {
        ReplicatedLock locks = locks(Route.CLIENT, 0);
        block(locks);
        CompletableFuture<?> unused = join(locks(Route.MEMBER, 1), LEASE, HOUR);
        unused = join(locks(Route.MEMBER, 2), LEASE, HOUR);
        unused = join(locks(Route.MEMBER, 2), LEASE, HOUR);

        members.crash(2);
        members.resume();
        if (waitsAgain) {
            unused = acquire(locks(Route.MEMBER, 2), LEASE, HOUR);
        }
        members.runFor(3_000);

        List<LockStatus> held = members.await(locks.listAsync("", null, 1, Consistency.LINEARIZABLE));
        assertThat(held.get(0).waiters()).hasSize(waitsAgain ? 2 : 1);
    }

    private Optional<LockHolder> holder(ReplicatedLock locks) {
        return members.await(locks.holderAsync("lock", Consistency.LINEARIZABLE));
    }

    @ParameterizedTest
    @EnumSource
    void waitersThatTimeOutOrCancelLeaveTheQueue(Route route) {
        ReplicatedLock locks = locks(route, 1);
        long token = block(locks);
        assertThat(members.await(acquire(locks, LEASE, Duration.ZERO))).isEmpty();
        CompletableFuture<Optional<LockHandle>> timed = join(locks, LEASE, Duration.ofSeconds(1));
        members.runFor(790);
        assertThat(timed).isNotDone();
        members.runFor(100);
        assertThat(timed).isCompletedWithValue(Optional.empty());
        join(locks, LEASE, HOUR).cancel(false);
        acquire(locks, LEASE, HOUR).cancel(false); // before its token is known
        members.runFor(200);

        members.await(locks.unlockAsync("lock", token));
        assertThat(holder(locks)).isEmpty();
        acquire(locks, LEASE, HOUR).cancel(false); // acquires the lock although the caller has cancelled
        members.runFor(200);
        assertThat(holder(locks)).isEmpty();
    }

    @Test
    void aDeadWaiterBlocksTheLineForFiveSecondsWhateverItsLease() {
        ReplicatedLock locks = locks(Route.MEMBER, 0);
        long token = block(locks);
        CompletableFuture<?> unused = join(locks(Route.MEMBER, 2), HOUR, HOUR);
        CompletableFuture<Optional<LockHandle>> next = join(locks, HOUR, HOUR);
        members.crash(2);
        members.await(locks.unlockAsync("lock", token));
        members.runFor(4_800);
        assertThat(next).isNotDone();
        members.runFor(500);
        assertThat(next).isCompleted();
        members.runFor(10_000);
        assertThat(next.join().orElseThrow().isHeld()).isTrue();
    }

    @Test
    void requestForAFreeLockThatCommitsAfterItsCallerGaveUpBlocksItOnlyBriefly() {
        ReplicatedLock locks = locks(Route.CLIENT, 0);
        members.await(members.await(acquire(locks, HOUR, HOUR)).orElseThrow().closeAsync());
        members.crash(2);
        members.isolate(1);
        CompletableFuture<?> failed = acquire(locks, HOUR, Duration.ZERO);
        members.runFor(6_000);
        assertThat(failed).isCompletedExceptionally();
        members.lastClient().crash();

        members.heal();

        ReplicatedLock next = locks(Route.MEMBER, 0);
        assertThat(holder(next)).isPresent();
        assertThat(members.await(acquire(next, LEASE, Duration.ofSeconds(6)))).isPresent();
    }

    @Test
    void aWaiterThatMissedItsTurnJoinsAgain() {
        ReplicatedLock locks = locks(Route.MEMBER, 0);
        long token = block(locks);
        CompletableFuture<Optional<LockHandle>> waiting = join(locks(Route.MEMBER, 2), LEASE, HOUR);
        members.isolate(2);
        members.await(locks.unlockAsync("lock", token));
        members.runFor(4_000);
        long laterToken = block(locks);
        members.heal();
        members.runFor(3_000);
        assertThat(waiting).isNotDone();
        members.await(locks.unlockAsync("lock", laterToken));
        assertThat(members.await(waiting).orElseThrow().token()).isGreaterThan(laterToken);
    }

    /**
     * The holder is isolated just after it receives the lock, when it relies on a lease that it did not time itself.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 2_000, 5_000, 20_000})
    void anIsolatedHolderLearnsOfItsLossBeforeTheNextBegins(int waitMs) {
        ReplicatedLock locks = locks(Route.MEMBER, 0);
        long token = block(locks);
        CompletableFuture<Optional<LockHandle>> first = join(locks(Route.MEMBER, 2), LEASE, HOUR);
        CompletableFuture<Optional<LockHandle>> second = join(locks(Route.CLIENT, 0), LEASE, HOUR);
        members.runFor(waitMs);
        members.isolate(2);
        members.await(locks.unlockAsync("lock", token));
        members.runFor(600); // the grant reaches the waiter late
        members.heal();
        LockHandle handle = members.await(first).orElseThrow();
        members.isolate(2);
        assertThat(handle.isHeld()).isTrue();

        members.await(handle.lost());
        assertThat(handle.isHeld()).isFalse();
        members.runFor(300);
        assertThat(second).isNotDone();
        assertThat(members.await(second).orElseThrow().token()).isGreaterThan(handle.token());
    }

    @Test
    void aHolderLearnsThatAnotherCallerUnlockedIt() {
        ReplicatedLock locks = locks(Route.MEMBER, 0);
        LockHandle handle = members.await(acquire(locks, LEASE, Duration.ZERO)).orElseThrow();
        members.await(locks.unlockAsync("lock", handle.token()));
        members.runFor(1_100);
        assertThat(handle.lost()).isCompleted();
    }

    @Test
    void withoutAQuorumACallEndsSoonAfterItsTimeout() {
        members.isolate(2);
        CompletableFuture<Optional<LockHandle>> waiting = acquire(locks(Route.MEMBER, 2), LEASE, Duration.ofSeconds(1));
        members.runFor(6_001);
        assertThat(waiting)
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(Exception.class)
                .withCauseInstanceOf(OutcomeUnknownException.class);
    }

    @ParameterizedTest
    @MethodSource("dev.pando.recipes.ThreeMembers#seeds")
    void oneHoldsAtATimeWhileMembersCrash(long seed) {
        members = cluster(seed);
        ReplicatedLock client = locks(Route.CLIENT, 0);
        List<LockHandle> handles = new ArrayList<>();
        List<String> overlaps = new ArrayList<>();
        List<Submitted<Integer, Optional<LockHandle>>> all = members.run(400, (member, random) -> {
            ReplicatedLock locks = random.nextBoolean() ? client : ReplicatedLock.of(member, "l");
            CompletableFuture<Optional<LockHandle>> waiting =
                    acquire(locks, Duration.ofMillis(1_037), Duration.ofMillis(random.nextInt(4_000)));
            long holdNanos = random.nextInt(random.nextInt(30) == 0 ? 2_000 : 20) * 1_000_000L;
            CompletableFuture<?> unused = waiting.thenAccept(acquired -> acquired.ifPresent(handle -> {
                handles.stream().filter(LockHandle::isHeld).forEach(other -> overlaps.add(other + " and " + handle));
                handles.add(handle);
                members.after(holdNanos, handle::closeAsync);
            }));
            if (random.nextInt(10) == 0) {
                members.after(random.nextInt(100) * 1_000_000L, () -> waiting.cancel(false));
            }
            return new Submitted<>(
                    0,
                    waiting.exceptionallyCompose(e -> waiting.isCancelled() || e instanceof RaftException
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : CompletableFuture.failedFuture(e)));
        });
        assertThat(overlaps).isEmpty();
        assertThat(all).allSatisfy(call -> assertThat(call.future()).isCompleted());
        assertThat(handles.stream().map(LockHandle::token).toList())
                .isSorted()
                .doesNotHaveDuplicates()
                .hasSizeGreaterThan(20);
        assertThat(Twins.bytes(members.sameOnAll())).isEqualTo(Twins.bytes(new LockMachine()));
    }
}
