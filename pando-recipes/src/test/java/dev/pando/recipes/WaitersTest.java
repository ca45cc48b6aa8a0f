package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What waiting callers cost, and what becomes of their places, in virtual time. */
@Tag("slow")
final class WaitersTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);

    /** How many queries the members have run. */
    private int queries;

    @SuppressWarnings("unchecked") // the proxy passes each call on
    private <C, R> ThreeMembers<C, R> cluster(MachineType<C, R> type, Supplier<StateMachine<C, R>> factory) {
        return new ThreeMembers<>(1, type, number -> {
            StateMachine<C, R> real = factory.get();
            return (StateMachine<C, R>) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {StateMachine.class}, (proxy, method, arguments) -> {
                        queries += method.getName().equals("query") ? 1 : 0;
                        return method.invoke(real, arguments);
                    });
        });
    }

    private <T> List<T> start(ThreeMembers<?, ?> members, int count, IntFunction<T> call) {
        List<T> started = IntStream.range(0, count).mapToObj(call).toList();
        members.runFor(2_000);
        queries = 0;
        return started;
    }

    @ParameterizedTest
    @EnumSource
    void changeRunsOnlyItsOwnWatchesAndTimeRunsAlmostNone(Route route) {
        var members = cluster(ReplicatedMap.type("m"), DirectMap::newMachine);
        ReplicatedMap map = new ReplicatedMap(members.handle(route, 1));
        var events = start(members, 500, i -> map.watchPrefix("key/" + i, 0).nextAsync());

        IntStream.range(0, 50).forEach(i -> members.await(map.putAsync("busy", new byte[1])));
        members.runFor(3_000);
        members.await(map.putAsync("key/321", new byte[1]));
        members.runFor(50);

        assertThat(IntStream.range(0, 500).filter(i -> events.get(i).isDone())).containsExactly(3, 32, 321);
        assertThat(queries).isLessThan(20);
    }

    @ParameterizedTest
    @EnumSource
    void offerWakesOneTakerAndCancelledTakersAreGone(Route route) {
        var members = cluster(ReplicatedQueue.type("q"), QueueMachine::new);
        var handle = members.handle(route, 1);
        var takes = start(members, 300, i -> new ReplicatedQueue(handle, members::newTimer).takeAsync(LEASE, HOUR));
        takes.subList(0, 100).forEach(take -> take.cancel(false));
        members.runFor(50);

        members.await(new ReplicatedQueue(handle).offerAsync(new byte[1]));
        members.runFor(100);

        assertThat(takes.subList(100, 300))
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
        var take = start(members, 1, i -> live.takeAsync(LEASE, HOUR)).get(0);

        for (int i = 0; i < offers; i++) {
            members.await(live.offerAsync(new byte[1]));
            members.runFor(1_200 / offers);
        }

        assertThat(take.getNow(Optional.empty())).isPresent();
    }

    enum Loss {
        CLIENT_KILLED,
        MEMBER_CLOSED,
        CLIENT_PAUSED,
        MEMBER_CRASHED
    }

    @ParameterizedTest
    @EnumSource
    void allPlacesOfALostProcessGoTogether(Loss loss) {
        var members = cluster(ReplicatedLock.type("l"), LockMachine::new);
        ReplicatedLock live = new ReplicatedLock(members.handle(Route.MEMBER, 0));
        ReplicatedLock lost =
                new ReplicatedLock(members.handle(loss.name().startsWith("CLIENT") ? Route.CLIENT : Route.MEMBER, 1));
        var tokens = start(members, 2, i -> members.await(live.tryLockAsync("lock " + i, "o", HOUR))
                .holder()
                .token());
        start(members, 12, i -> acquire(members, lost, "lock " + i % 2));
        var behind = start(members, 2, i -> acquire(members, live, "lock " + i));
        switch (loss) {
            case CLIENT_KILLED -> members.lastClient().kill();
            case MEMBER_CLOSED -> members.member(1).closeAsync(false);
            case CLIENT_PAUSED -> members.lastClient().pauseFor(HOUR.toNanos());
            case MEMBER_CRASHED -> members.crash(1);
        }
        members.runFor(100);

        members.await(live.unlockAsync("lock 0", tokens.get(0)));
        members.runFor(loss == Loss.CLIENT_PAUSED || loss == Loss.MEMBER_CRASHED ? 5_300 : 100);
        members.await(live.unlockAsync("lock 1", tokens.get(1)));
        members.runFor(100);

        assertThat(behind).allMatch(call -> call.getNow(Optional.empty()).isPresent());
    }

    @Test
    void liveWaiterTakesItsPlaceAgainAndAReleaseWakesOnlyTheFirst() {
        LockMachine[] state = new LockMachine[1];
        var members = cluster(ReplicatedLock.type("l"), () -> state[0] = new LockMachine());
        var handle = members.handle(Route.MEMBER, 0);
        ReplicatedLock others = new ReplicatedLock(handle);
        long token = members.await(others.tryLockAsync("a", "o", HOUR)).holder().token();
        var first = start(members, 1, i -> acquire(members, new ReplicatedLock(members.handle(Route.CLIENT, 1)), "a"))
                .get(0);
        long place = LongStream.rangeClosed(token + 1, members.lastIndex())
                .filter(index -> state[0].query(new LockCommand.Turn("a", index)) == null)
                .sum();
        start(members, 100, i -> acquire(members, others, "a"));

        start(
                members,
                1,
                i -> handle.submitAsync(state[0].commandIfAbandoned(new LockCommand.Turn("a", place))
                        .orElseThrow()));
        members.await(others.unlockAsync("a", token));

        assertThat(members.await(first).orElseThrow().token()).isEqualTo(place);
        assertThat(queries).isLessThan(5);
    }

    private static CompletableFuture<Optional<LockHandle>> acquire(
            ThreeMembers<?, ?> members, ReplicatedLock locks, String name) {
        return locks.acquisition(name, "o", LEASE, HOUR, members.newTimer()).result();
    }
}
