package dev.pando.recipes.thread;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWatch;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order and isolation of listener calls, on executors of every sort. */
@Tag("real-clock")
@Tag("extended")
final class ListenerQueueTest {
    private final List<String> events = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final Deque<Runnable> tasks = new ArrayDeque<>();

    private ListenerQueue queue(Executor executor) {
        return new ListenerQueue("the listener", executor, failures::add);
    }

    private static CompletableFuture<Void> call(ListenerQueue queue, Runnable action) {
        ListenerQueue.Call call = queue.add(action);
        queue.dispatch(call);
        return call.done();
    }

    @Test
    void aTaskThatStartsDuringACallLeavesItsCallForLater() {
        ListenerQueue queue = queue(tasks::add);
        CompletableFuture<Void> first = call(queue, () -> {
            tasks.remove().run();
            events.add("first");
        });
        CompletableFuture<Void> second = call(queue, () -> events.add("second"));
        tasks.remove().run();
        assertThat(events).containsExactly("first", "second");
        assertThat(List.of(first, second)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aSequentialExecutorKeepsTheOrderAmongItsOtherTasks() {
        ListenerQueue queue = queue(tasks::add);
        queue.dispatch(queue.add(() -> events.add("first")));
        tasks.add(() -> events.add("other"));
        queue.dispatch(queue.add(() -> events.add("second")));
        tasks.forEach(Runnable::run);
        assertThat(events).containsExactly("first", "other", "second");
    }

    @Test
    void aRejectedCallIsStillMadeInOrder() {
        RuntimeException rejection = new RejectedExecutionException("The executor is full.");
        ListenerQueue queue = queue(task -> {
            if (!tasks.isEmpty()) {
                throw rejection;
            }
            tasks.add(task);
        });

        queue.dispatch(queue.add(() -> events.add("accepted")));
        call(queue, () -> events.add("rejected")).join();

        assertThat(events).containsExactly("accepted", "rejected");
        assertThat(failures).containsExactly(rejection);
    }

    @Test
    void anErrorAffectsOnlyItsOwnCall() {
        Error error = new StackOverflowError("The listener recursed.");
        ListenerQueue queue = queue(Runnable::run);
        assertThat(call(queue, () -> {
                    throw error;
                }))
                .isCompleted();
        assertThat(call(queue, () -> events.add("delivered"))).isCompleted();
        assertThat(events).containsExactly("delivered");
        assertThat(failures).containsExactly(error);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aThrowingWatchSeesEveryChangeInOrder(boolean isInline) throws InterruptedException {
        List<String> keys = IntStream.range(0, 500).mapToObj(String::valueOf).toList();
        CountDownLatch delivered = new CountDownLatch(keys.size());
        MapWatch watch = new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {
                events.add(key);
                delivered.countDown();
                switch (key) {
                    case "7" -> throw new IllegalStateException("The watch has a bug.");
                    case "8" -> throw new NoClassDefFoundError("The watch has a bug.");
                    case "9" -> sneak(new IOException("The watch has a bug."));
                    case "10" -> sneak(new Throwable("The watch has a bug."));
                    default -> {}
                }
            }

            @Override
            public void replaced() {}
        };
        ExecutorService pool = Executors.newFixedThreadPool(8);
        RaftOptions options =
                ReplicatedMap.register(Raft.options().ephemeral(), "map", watch, isInline ? Runnable::run : pool);
        try (Member member = options.start("127.0.0.1:0")) {
            ReplicatedMap map = ReplicatedMap.of(member, "map");
            keys.stream().map(key -> map.putAsync(key, new byte[0])).toList().forEach(CompletableFuture::join);
            delivered.await();
            assertThat(events).isEqualTo(keys);
        } finally {
            pool.shutdown();
        }
    }

    @SuppressWarnings("unchecked") // as in a language without checked exceptions
    private static <E extends Throwable> void sneak(Throwable failure) throws E {
        throw (E) failure;
    }
}
