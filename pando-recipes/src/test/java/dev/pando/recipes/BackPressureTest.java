package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.OverloadedException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.RealClock;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client or member rejects commands once too many are pending. Commands that keep or release a lease must still get
 * through, so they may use a <i>reserve</i> beyond that limit. These tests reach the limit by stalling the state
 * machines and flooding a map with writes.
 */
@Tag("real-clock")
@Tag("extended")
class BackPressureTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final long ANY_TOKEN = 1;

    /** Ends a flood that is never rejected, so that its test fails. */
    private static final int MAX_FLOOD_CALLS = 100_000;

    /** Until this completes, a write to the map stalls all state machines. */
    private final CompletableFuture<Void> gate = new CompletableFuture<>();

    private final MapWatch stall = new MapWatch() {
        @Override
        public void changed(String key, Optional<MapValue> value) {
            gate.join();
        }

        @Override
        public void replaced() {}
    };

    private final Member member = options().start("127.0.0.1:0");
    private final PandoClient client = PandoClient.connect(member.self().address());

    private RaftOptions options() {
        RaftOptions options = Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT);
        options = ReplicatedLock.register(options, "locks");
        options = ReplicatedQueue.register(options, "queue");
        options = ReplicatedMap.register(options, "map", stall, Runnable::run);
        return options.ephemeral().maxPendingBytes(64 << 10);
    }

    @AfterEach
    void stop() {
        gate.complete(null);
        client.close();
        member.close();
    }

    private <C, R> Machine<C, R> handle(Route route, MachineType<C, R> type) {
        return route == Route.MEMBER ? member.machine(type) : client.machine(type);
    }

    /** Repeats a call until it is rejected, and returns those that were admitted. */
    private static <T> List<CompletableFuture<T>> flood(Supplier<CompletableFuture<T>> call) {
        List<CompletableFuture<T>> admitted = new ArrayList<>();
        CompletableFuture<T> next = call.get();
        while (!next.isDone() && admitted.size() < MAX_FLOOD_CALLS) {
            admitted.add(next);
            next = call.get();
        }
        assertThat(next).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(OverloadedException.class);
        return admitted;
    }

    private List<CompletableFuture<Long>> floodMap(Route route) {
        ReplicatedMap map = route == Route.MEMBER ? ReplicatedMap.of(member, "map") : ReplicatedMap.of(client, "map");
        return flood(() -> map.putAsync("", new byte[0]));
    }

    @ParameterizedTest
    @EnumSource
    void renewalsReleasesAndAcquisitionsAreAdmitted(Route route) {
        ReplicatedLock locks = new ReplicatedLock(handle(route, ReplicatedLock.type("locks"))).withTimeout(LONG);
        ReplicatedQueue queue = new ReplicatedQueue(handle(route, ReplicatedQueue.type("queue")));
        long lockToken = locks.tryLock("a", "owner", LONG).holder().token();
        queue.offer(new byte[1]);
        queue.offer(new byte[1]);
        long firstToken = queue.take(LONG).orElseThrow().token();
        long secondToken = queue.take(LONG).orElseThrow().token();
        floodMap(route);

        List<CompletableFuture<Boolean>> calls = List.of(
                locks.renewAsync("a", lockToken, LONG),
                locks.unlockAsync("a", lockToken),
                queue.renewAsync(firstToken, LONG),
                queue.doneAsync(firstToken),
                queue.giveBackAsync(secondToken));
        CompletableFuture<Optional<LockHandle>> acquired = locks.acquireAsync("b", "owner", LONG, LONG);
        gate.complete(null);

        assertThat(calls).allMatch(CompletableFuture::join);
        acquired.join().orElseThrow().close();
    }

    @ParameterizedTest
    @EnumSource
    void floodOfRenewalsIsBoundedAndSparesAutomaticOnes(Route route) {
        ReplicatedLock locks = new ReplicatedLock(handle(route, ReplicatedLock.type("locks")));
        String name = "x".repeat(100_000);
        long token = locks.tryLock("a", "owner", LONG).holder().token();
        floodMap(route);

        List<CompletableFuture<Boolean>> admitted = flood(() -> locks.renewAsync(name, ANY_TOKEN, LONG));
        assertThat(admitted).hasSizeBetween(10, 170); // 1 to 17 MB of names
        CompletableFuture<Boolean> automatic = locks.withReserve().renewAsync("a", token, LONG);
        gate.complete(null);

        assertThat(automatic.join()).isTrue();
    }

    @Test
    void renewalOvertakesTheBacklogOfAnotherThread() {
        List<CompletableFuture<Long>> puts =
                CompletableFuture.supplyAsync(() -> floodMap(Route.CLIENT)).join();
        CompletableFuture<Long> last = puts.get(puts.size() - 1);

        CompletableFuture<Boolean> wasLast = ReplicatedLock.of(client, "locks")
                .renewAsync("a", ANY_TOKEN, LONG)
                .thenApply(isHeld -> last.isDone());
        gate.complete(null);

        assertThat(wasLast.join()).isFalse();
    }

    @Test
    @SuppressWarnings("unchecked") // the proxy delegates to a handle of that type
    void waitingTakeUsesTheReserve() {
        var real = member.machine(ReplicatedQueue.type("queue"));
        // Rejects ordinary commands. Only withReserve() leads to a handle that accepts them.
        var full = (Machine<QueueCommand, QueueCommand.Result>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Machine.class},
                (proxy, method, args) -> method.getName().equals("submitAsync")
                        ? CompletableFuture.failedFuture(new OverloadedException("full"))
                        : method.invoke(real, args));
        long id = new ReplicatedQueue(real).offer(new byte[1]);

        assertThat(new ReplicatedQueue(full).take(LONG, LONG).map(QueueItem::id))
                .contains(id);
    }
}
