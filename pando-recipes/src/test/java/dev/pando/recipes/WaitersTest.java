package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Callers that wait for a change, an item or a lock, in virtual time. Each waits with a query that its member runs
 * again when it is woken, so the tests count queries to show that only the right waiters wake. They also check what
 * becomes of a waiter's place in a lock's queue when its process is lost.
 */
@Tag("slow")
final class WaitersTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final long SEED = 1;

    /** Long enough for all calls in flight to reach their members and start waiting. */
    private static final long SETTLE_MS = 2_000;

    /** A little more than the 5 s for which an unresponsive waiter is granted a lock. */
    private static final long GRANT_EXPIRY_MS = 5_300;

    /** How many queries the members have run. */
    private int queries;

    private <C, R> ThreeMembers<C, R> cluster(MachineType<C, R> type, Supplier<StateMachine<C, R>> factory) {
        return new ThreeMembers<>(SEED, type, number -> countingQueries(factory.get()));
    }

    @SuppressWarnings("unchecked") // the proxy passes each call on
    private <C, R> StateMachine<C, R> countingQueries(StateMachine<C, R> real) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("query")) {
                queries++;
            }
            return method.invoke(real, arguments);
        };
        return (StateMachine<C, R>)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {StateMachine.class}, handler);
    }

    /** Starts a number of calls, lets them settle, and resets the query count. */
    private <T> List<T> start(ThreeMembers<?, ?> members, int count, IntFunction<T> call) {
        List<T> started = IntStream.range(0, count).mapToObj(call).toList();
        settleAndResetCount(members);
        return started;
    }

    private void settleAndResetCount(ThreeMembers<?, ?> members) {
        members.runFor(SETTLE_MS);
        queries = 0;
    }

    @ParameterizedTest
    @EnumSource
    void changeRunsOnlyItsOwnWatchesAndTimeRunsAlmostNone(Route route) {
        var members = cluster(ReplicatedMap.type("m"), DirectMap::newMachine);
        ReplicatedMap map = new ReplicatedMap(members.handle(route, 1));
        int watches = 500;
        var events = start(members, watches, i -> map.watchPrefix("key/" + i, 0).nextAsync());

        IntStream.range(0, 50).forEach(i -> members.await(map.putAsync("busy", new byte[1])));
        members.runFor(3_000);
        members.await(map.putAsync("key/321", new byte[1]));
        members.runFor(50);

        // The key has three watched prefixes: "key/3", "key/32" and "key/321".
        assertThat(IntStream.range(0, watches).filter(i -> events.get(i).isDone()))
                .containsExactly(3, 32, 321);
        assertThat(queries).isLessThan(20);
    }

    @ParameterizedTest
    @EnumSource
    void offerWakesOneTakerAndCancelledTakersAreGone(Route route) {
        var members = cluster(ReplicatedQueue.type("q"), QueueMachine::new);
        var handle = members.handle(route, 1);
        int takers = 300;
        int cancelled = 100;
        var takes = start(members, takers, i -> new ReplicatedQueue(handle, members::newTimer).takeAsync(LEASE, HOUR));
        takes.subList(0, cancelled).forEach(take -> take.cancel(false));
        members.runFor(50);

        members.await(new ReplicatedQueue(handle).offerAsync(new byte[1]));
        members.runFor(100);

        assertThat(takes.subList(cancelled, takers))
                .filteredOn(CompletableFuture::isDone)
                .hasSize(1);
        assertThat(queries).isLessThan(8);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void itemReachesALiveTakerBehindThoseOfAPausedProcess(int offers) {
        var members = cluster(ReplicatedQueue.type("q"), QueueMachine::new);
        ReplicatedQueue paused = new ReplicatedQueue(members.handle(Route.CLIENT, 0), members::newTimer);
        start(members, 50, i -> paused.takeAsync(LEASE, HOUR));
        members.lastClient().pauseFor(HOUR.toNanos());
        ReplicatedQueue live = new ReplicatedQueue(members.handle(Route.MEMBER, 0), members::newTimer);
        var take = live.takeAsync(LEASE, HOUR);
        settleAndResetCount(members);

        long allowedMs = 1_200; // from the first offer, however many follow
        for (int i = 0; i < offers; i++) {
            members.await(live.offerAsync(new byte[1]));
            members.runFor(allowedMs / offers);
        }

        assertThat(take.getNow(Optional.empty())).isPresent();
    }

    enum Loss {
        CLIENT_KILLED,
        MEMBER_CLOSED,
        CLIENT_PAUSED,
        MEMBER_CRASHED;

        Route route() {
            return this == CLIENT_KILLED || this == CLIENT_PAUSED ? Route.CLIENT : Route.MEMBER;
        }

        /** Returns whether the cluster notices the loss only when a lock that it has granted expires. */
        boolean needsExpiry() {
            return this == CLIENT_PAUSED || this == MEMBER_CRASHED;
        }
    }

    @ParameterizedTest
    @EnumSource
    void allPlacesOfALostProcessGoTogether(Loss loss) {
        var members = cluster(ReplicatedLock.type("l"), LockMachine::new);
        ReplicatedLock live = new ReplicatedLock(members.handle(Route.MEMBER, 0));
        ReplicatedLock lost = new ReplicatedLock(members.handle(loss.route(), 1));
        // Two locks are held. Each has six waiters of the process that will be lost, and then one live waiter.
        var tokens = start(
                members,
                2,
                i -> members.await(live.tryLockAsync("lock " + i, "o", HOUR))
                        .holder()
                        .token());
        start(members, 12, i -> acquire(members, lost, "lock " + i % 2));
        var behind = start(members, 2, i -> acquire(members, live, "lock " + i));
        switch (loss) {
            case CLIENT_KILLED -> members.lastClient().kill();
            case MEMBER_CLOSED -> members.member(1).closeAsync(/* isEphemeral= */ false);
            case CLIENT_PAUSED -> members.lastClient().pauseFor(HOUR.toNanos());
            case MEMBER_CRASHED -> members.crash(1);
        }
        members.runFor(100);

        members.await(live.unlockAsync("lock 0", tokens.get(0)));
        members.runFor(loss.needsExpiry() ? GRANT_EXPIRY_MS : 100);
        // By now the lost process must have left the second queue too, so this lock needs no expiry.
        members.await(live.unlockAsync("lock 1", tokens.get(1)));
        members.runFor(100);

        assertThat(behind).allMatch(call -> call.getNow(Optional.empty()).isPresent());
    }

    @Test
    void liveWaiterTakesItsPlaceAgainAndAReleaseWakesOnlyTheFirst() {
        AtomicReference<LockMachine> state = new AtomicReference<>(); // of the member that was started last
        var members = cluster(ReplicatedLock.type("l"), () -> {
            state.set(new LockMachine());
            return state.get();
        });
        var handle = members.handle(Route.MEMBER, 0);
        ReplicatedLock others = new ReplicatedLock(handle);
        long token = members.await(others.tryLockAsync("a", "o", HOUR)).holder().token();
        ReplicatedLock client = new ReplicatedLock(members.handle(Route.CLIENT, 1));
        var first = acquire(members, client, "a");
        settleAndResetCount(members);
        // A place is the log index at which its waiter joined. The query returns null only for a queued place.
        long place = LongStream.rangeClosed(token + 1, members.lastIndex())
                .filter(index -> state.get().query(new LockCommand.Turn("a", index)) == null)
                .findFirst()
                .orElseThrow();
        start(members, 100, i -> acquire(members, others, "a"));

        // Removes the first waiter, as its member would if the client's connection broke.
        LockCommand leave =
                state.get().commandIfAbandoned(new LockCommand.Turn("a", place)).orElseThrow();
        handle.submitAsync(leave);
        settleAndResetCount(members);
        members.await(others.unlockAsync("a", token));

        assertThat(members.await(first).orElseThrow().token()).isEqualTo(place);
        assertThat(queries).isLessThan(5);
    }

    private static CompletableFuture<Optional<LockHandle>> acquire(
            ThreeMembers<?, ?> members, ReplicatedLock locks, String name) {
        return locks.acquisition(name, "o", LEASE, HOUR, members.newTimer()).result();
    }
}
