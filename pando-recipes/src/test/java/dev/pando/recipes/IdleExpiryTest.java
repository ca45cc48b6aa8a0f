package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.StateMachine;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Expiry on a real member that receives no further commands. */
@Tag("real-clock")
@Tag("extended")
final class IdleExpiryTest {
    private static final long LEASE_MS = 200;

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void aKeyExpiresAndItsWatchIsNotified() throws InterruptedException {
        MapWatch watch = new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {
                events.add(key + (value.isPresent() ? " set" : " gone"));
            }

            @Override
            public void replaced() {}
        };
        try (Member member = ReplicatedMap.register(Raft.options().ephemeral(), "map", watch, Runnable::run)
                .start("127.0.0.1:0")) {
            ReplicatedMap map = ReplicatedMap.of(member, "map");
            map.put("key", new byte[0], LEASE_MS);
            assertThat(List.of(events.take(), events.take())).containsExactly("key set", "key gone");
            assertThat(map.get("key")).isEmpty();
        }
    }

    @Test
    void aLockExpires() throws InterruptedException {
        try (Member member = start(ReplicatedLock.type("locks"), LockMachine::new)) {
            ReplicatedLock locks = ReplicatedLock.of(member, "locks");
            assertThat(locks.tryLock("lock", "ann", LEASE_MS).acquired()).isTrue();
            assertThat(events.take()).isEqualTo("no deadline left");
            assertThat(locks.holder("lock")).isEmpty();
        }
    }

    @Test
    void aQueueLeaseExpires() throws InterruptedException {
        try (Member member = start(ReplicatedQueue.type("queue"), QueueMachine::new)) {
            ReplicatedQueue queue = ReplicatedQueue.of(member, "queue");
            queue.offer(new byte[0]);
            QueueItem item = queue.take(LEASE_MS).orElseThrow();
            assertThat(events.take()).isEqualTo("no deadline left");
            assertThat(queue.done(item.token())).isFalse();
            assertThat(queue.take(Long.MAX_VALUE).map(QueueItem::takes)).contains(2L);
        }
    }

    private <C, R> Member start(MachineType<C, R> type, Supplier<StateMachine<C, R>> factory) {
        return Raft.options()
                .ephemeral()
                .machine(type, () -> observed(factory.get()))
                .start("127.0.0.1:0");
    }

    /** Reports each deadline that the runtime passes to the state machine, since locks and queues have no watch. */
    @SuppressWarnings("unchecked") // the proxy has the type arguments of the state machine that it wraps
    private <C, R> StateMachine<C, R> observed(StateMachine<C, R> machine) {
        return (StateMachine<C, R>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StateMachine.class}, (proxy, method, args) -> {
                    Object result = method.invoke(machine, args);
                    if (method.getName().equals("onDeadline")) {
                        events.add(
                                machine.nextDeadlineMs() == StateMachine.NO_DEADLINE
                                        ? "no deadline left"
                                        : "deadline left");
                    }
                    return result;
                });
    }
}
