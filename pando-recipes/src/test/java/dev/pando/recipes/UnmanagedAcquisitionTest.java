package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.Raft;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link UnmanagedAcquisition} with a real member. After the lock is granted, a second command starts the
 * caller's lease: a detach command from protocol level 3 on, and a plain renewal before.
 */
@Tag("real-clock")
@Tag("extended")
final class UnmanagedAcquisitionTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    private static Member start() {
        return ReplicatedLock.register(Raft.options().ephemeral(), "locks").start("127.0.0.1:0");
    }

    @Test
    void commitSlowerThanTheLeaseCostsNoWaiterItsPlace() {
        try (Member member = start()) {
            ReplicatedLock locks = ReplicatedLock.of(member, "locks");
            CompletableFuture<Void> granted = new CompletableFuture<>();
            CompletableFuture<Void> resumed = new CompletableFuture<>();
            CompletableFuture<Optional<LockHolder>> ann =
                    withDelayedDetach(member, granted, resumed).acquireUnmanagedAsync("l", "ann", SHORT, HOUR);
            granted.join();
            CompletableFuture<Optional<LockHolder>> bob = locks.acquireUnmanagedAsync("l", "bob", HOUR, HOUR);
            // Lets as much replicated time pass as Ann's lease lasts, by waiting for another such lease to expire.
            locks.tryLock("clock", "test", SHORT);
            locks.acquire("clock", "test", HOUR, HOUR).orElseThrow().close();

            assertThat(locks.list("l", null, 1))
                    .singleElement()
                    .extracting(lock -> lock.holder().owner(), LockStatus::waiters)
                    .containsExactly("ann", List.of("bob"));
            resumed.complete(null);
            assertThat(ann.join().orElseThrow().token())
                    .isLessThan(bob.join().orElseThrow().token());
        }
    }

    /**
     * Returns locks that complete {@code granted} when they would send a detach command, and send it after {@code
     * resumed}.
     */
    @SuppressWarnings("unchecked") // the proxy forwards to a handle of that type
    private static ReplicatedLock withDelayedDetach(
            Member member, CompletableFuture<Void> granted, CompletableFuture<Void> resumed) {
        Machine<LockCommand, LockCommand.Result> real = member.machine(ReplicatedLock.type("locks"));
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof LockCommand.Detach detach) {
                granted.complete(null);
                return resumed.thenCompose(done -> real.submitAsync(detach));
            }
            return method.getName().equals("withReserve") ? proxy : method.invoke(real, arguments);
        };
        return new ReplicatedLock((Machine<LockCommand, LockCommand.Result>)
                Proxy.newProxyInstance(Machine.class.getClassLoader(), new Class<?>[] {Machine.class}, handler));
    }
}
