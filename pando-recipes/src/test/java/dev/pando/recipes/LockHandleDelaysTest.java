package dev.pando.recipes;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Machine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a lock's handle reports a loss, and when it releases the rest of the lease. Time is virtual. */
@Tag("extended")
final class LockHandleDelaysTest {
    private static final long LEASE_MS = 3_000;

    /** The part of a lease that a handle relies on. The rest is its safety margin. */
    private static final long USABLE_MS = LEASE_MS * 8 / 10;

    /** How long a response is held back, so that counting from the response differs from counting from the request. */
    private static final long RESPONSE_DELAY_MS = 500;

    private static final long SEED = 1;
    private static final int HOLDING_MEMBER = 2;

    private final ThreeMembers<LockCommand, LockCommand.Result> members =
            new ThreeMembers<>(SEED, ReplicatedLock.type("l"), number -> new LockMachine());

    private final List<Sent> sent = new ArrayList<>();

    private record Sent(LockCommand command, long atNanos) {}

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void lockIsLostFourFifthsOfTheLeaseAfterTheLastSuccessfulRequestWasSent(int renewals) {
        LockHandle handle = acquire();
        members.runUntil(() -> sent(LockCommand.Renew.class).size() == renewals, "the last renewal that succeeds");
        long lastSentNanos = sent.get(sent.size() - 1).atNanos();
        members.runFor(100); // the renewal commits

        members.isolate(HOLDING_MEMBER);
        members.await(handle.lost());

        assertThat(NANOSECONDS.toMillis(members.nowNanos() - lastSentNanos)).isBetween(USABLE_MS - 1, USABLE_MS + 1);
    }

    @Test
    void lostLockIsReleasedOnlyAfterTheActionsOnItsLossHaveRun() {
        LockHandle handle = acquire();
        CompletableFuture<List<Sent>> releasesAtTheLoss =
                handle.lost().thenApply(lost -> sent(LockCommand.Unlock.class));

        members.isolate(HOLDING_MEMBER);

        assertThat(members.await(releasesAtTheLoss)).isEmpty();
        members.runFor(1);
        assertThat(sent(LockCommand.Unlock.class)).hasSize(1);
    }

    @Test
    void revokedLockIsReleasedOnlyAfterTheActionsOnItsLossHaveRun() {
        LockHandle handle = acquire();
        CompletableFuture<List<Sent>> releasesAtTheLoss =
                handle.lost().thenApply(lost -> sent(LockCommand.Unlock.class));

        handle.revoke();

        assertThat(releasesAtTheLoss).isCompletedWithValue(List.of());
        assertThat(sent(LockCommand.Unlock.class)).hasSize(1);
    }

    private LockHandle acquire() {
        ReplicatedLock locks = new ReplicatedLock(observed(members.handle(Route.MEMBER, HOLDING_MEMBER)));
        LockAcquisition acquisition =
                locks.acquisition("lock", "me", Duration.ofMillis(LEASE_MS), Duration.ZERO, members.newTimer());
        return members.await(acquisition.result()).orElseThrow();
    }

    private List<Sent> sent(Class<? extends LockCommand> type) {
        return sent.stream()
                .filter(request -> type.isInstance(request.command()))
                .toList();
    }

    /** Returns a handle that records each command, and delays its response. */
    @SuppressWarnings("unchecked") // a proxy has no type arguments
    private Machine<LockCommand, LockCommand.Result> observed(Machine<LockCommand, LockCommand.Result> machine) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            Object result = method.invoke(machine, arguments);
            if (result instanceof Machine<?, ?> derived) {
                return observed((Machine<LockCommand, LockCommand.Result>) derived);
            }
            if (result instanceof CompletableFuture<?> response && arguments[0] instanceof LockCommand command) {
                sent.add(new Sent(command, members.nowNanos()));
                return response.thenCompose(this::delayed);
            }
            return result;
        };
        return (Machine<LockCommand, LockCommand.Result>)
                Proxy.newProxyInstance(Machine.class.getClassLoader(), new Class<?>[] {Machine.class}, handler);
    }

    private <T> CompletableFuture<T> delayed(T response) {
        CompletableFuture<T> delayed = new CompletableFuture<>();
        members.after(Duration.ofMillis(RESPONSE_DELAY_MS).toNanos(), () -> delayed.complete(response));
        return delayed;
    }
}
