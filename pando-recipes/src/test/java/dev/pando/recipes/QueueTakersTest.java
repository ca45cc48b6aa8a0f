package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Machine;
import dev.pando.OutcomeUnknownException;
import dev.pando.recipes.thread.LeaseTimer;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How a queue handle reacts to late and failed responses. The test plays the cluster and the clock. */
final class QueueTakersTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final QueueItem FIRST = new QueueItem(1, 11, 1, new byte[0]);
    private static final QueueItem NEXT = new QueueItem(2, 12, 1, new byte[0]);

    private final Deque<Call> calls = new ArrayDeque<>();
    private final List<Task> tasks = new ArrayList<>();
    private final ReplicatedQueue queue = new ReplicatedQueue(machine(), Timer::new);
    private long nowNanos;

    private record Call(Object request, CompletableFuture<Object> response) {}

    private record Task(long dueNanos, Timer timer, Runnable action) {}

    private final class Timer implements LeaseTimer {
        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            tasks.add(new Task(nowNanos + delayNanos, this, task));
        }

        @Override
        public void end() {
            tasks.removeIf(task -> task.timer == this);
        }
    }

    @SuppressWarnings("unchecked") // the fake ignores its type arguments
    private Machine<QueueCommand, QueueCommand.Result> machine() {
        return (Machine<QueueCommand, QueueCommand.Result>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Machine.class}, (proxy, method, args) -> {
                    if (method.getName().equals("withReserve")) {
                        return proxy;
                    }
                    calls.add(new Call(args[0], new CompletableFuture<>()));
                    return calls.getLast().response;
                });
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
        tasks.stream().filter(task -> task.dueNanos <= nowNanos).toList().forEach(task -> task.action.run());
    }

    private CompletableFuture<Object> expect(QueueCommand request) {
        assertThat(calls).extracting(Call::request).startsWith(request);
        return calls.remove().response;
    }

    private void countItems(long items) {
        expect(new QueueCommand.Available()).complete(Optional.of(new QueueCommand.Result(true, items, null)));
    }

    private CompletableFuture<Object> expectTake() {
        return expect(new QueueCommand.Take(SECOND.toMillis()));
    }

    private static QueueCommand.Result taken(QueueItem item) {
        return new QueueCommand.Result(true, 0, item);
    }

    @Test
    void takesEndSoonAfterTheirTimeoutIfACommandGetsNoResponse() {
        CompletableFuture<Optional<QueueItem>> sender = queue.takeAsync(SECOND, SECOND);
        CompletableFuture<Optional<QueueItem>> deferred = queue.takeAsync(SECOND, SECOND);
        countItems(1);
        countItems(1);
        CompletableFuture<Object> take = expectTake();
        pass(Duration.ofMillis(5_999));
        assertThat(List.of(sender, deferred)).noneMatch(CompletableFuture::isDone);

        pass(Duration.ofMillis(1));
        assertThat(deferred).isCompletedWithValue(Optional.empty());
        assertThatThrownBy(() -> sender.getNow(null)).hasCauseInstanceOf(OutcomeUnknownException.class);
        take.complete(taken(FIRST));
        assertThat(calls).extracting(Call::request).containsExactly(new QueueCommand.UndoTake(FIRST.token()));
        assertThat(tasks).isEmpty();
    }

    /** The second taker's count of 1 already reflects the first taker's command. */
    @Test
    void aShortTimeoutDoesNotHideAnItemWhileAnotherTakeIsInFlight() {
        CompletableFuture<Optional<QueueItem>> first = queue.takeAsync(SECOND, SECOND);
        countItems(2);
        CompletableFuture<Object> take = expectTake();
        CompletableFuture<Optional<QueueItem>> second = queue.takeAsync(SECOND, Duration.ofMillis(1));
        countItems(1);
        pass(Duration.ofMillis(2));
        take.complete(taken(FIRST));
        assertThat(second).isNotDone();

        countItems(1);
        expectTake().complete(taken(NEXT));
        assertThat(first).isCompletedWithValue(Optional.of(FIRST));
        assertThat(second).isCompletedWithValue(Optional.of(NEXT));
    }

    @Test
    void afterItsTimeoutATakerSendsOneCommandWhateverIsInFlight() {
        CompletableFuture<?> unused = queue.takeAsync(SECOND, SECOND);
        countItems(2);
        unused = expectTake();
        CompletableFuture<Optional<QueueItem>> once = queue.takeAsync(SECOND, Duration.ZERO);
        countItems(1);
        expectTake().complete(new QueueCommand.Result(false, 0, null));
        assertThat(once).isCompletedWithValue(Optional.empty());
        assertThat(calls).isEmpty();
    }
}
