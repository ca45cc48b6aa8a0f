package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.EntryTooLargeException;
import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cancellation, interrupts and bad arguments, for every method of the recipes that they concern. */
@Tag("real-clock")
final class CarelessCallsTest {
    private static final ElectionListener NO_LISTENER = fake(ElectionListener.class, () -> true);

    /** Returns an implementation whose every method returns what the supplier does. */
    private static <T> T fake(Class<T> type, Supplier<Object> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, args) -> method.getName().equals("withReserve") ? proxy : result.get()));
    }

    @SuppressWarnings("unchecked") // the fake ignores its type arguments
    private static <C, R> Machine<C, R> machine(Supplier<Object> result) {
        return fake(Machine.class, result);
    }

    private static Member start() {
        RaftOptions options = Raft.options().ephemeral().maxEntryBytes(1_000);
        options = ReplicatedMap.register(options, "map");
        options = ReplicatedLock.register(options, "locks");
        options = ReplicatedQueue.register(options, "queue");
        return ReplicatedCounter.register(options, "counter").start("127.0.0.1:0");
    }

    private static List<Method> methods(Object recipe) {
        return Arrays.stream(recipe.getClass().getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !method.getName().startsWith("list") || method.getParameterCount() < 3) // no cursor
                .toList();
    }

    private static Object[] validArguments(Method method) {
        List<Object> samples = List.of(
                "text",
                new byte[1],
                Consistency.LOCAL,
                NO_LISTENER,
                (Executor) Runnable::run,
                Duration.ofSeconds(1),
                Codec.longs());
        return Arrays.stream(method.getParameterTypes())
                .map(type -> type == int.class
                        ? 1
                        : samples.stream().filter(type::isInstance).findFirst().orElse(1_000L))
                .toArray();
    }

    @Test
    void cancellingOrTimingOutAnyFutureCancelsItsCall() throws Exception {
        Deque<CompletableFuture<?>> calls = new ArrayDeque<>();
        Supplier<Object> pending = () -> {
            calls.add(new CompletableFuture<>());
            return calls.getLast();
        };
        int checked = 0;
        for (Object recipe : List.of(
                new ReplicatedMap(machine(pending)),
                new ReplicatedLock(machine(pending)),
                new ReplicatedQueue(machine(pending)),
                new ReplicatedCounter(machine(pending)))) {
            for (Method method : methods(recipe)) {
                // An acquisition needs its token to undo the call, and an undo is never withdrawn.
                if (method.getReturnType() == CompletableFuture.class
                        && !method.getName().matches("(acquire|undo).*")) {
                    ((CompletableFuture<?>) method.invoke(recipe, validArguments(method))).cancel(false);
                    assertThat(calls.remove()).as("%s", method).isCancelled();
                    ((CompletableFuture<?>) method.invoke(recipe, validArguments(method)))
                            .completeExceptionally(new IllegalStateException("Timed out."));
                    assertThat(calls.remove()).as("%s", method).isCancelled();
                    checked++;
                }
            }
        }
        assertThat(checked).isEqualTo(39);
    }

    @Test
    void everyNullOrMalformedArgumentFailsAtOnce() {
        try (Member member = start()) {
            for (Object recipe : List.of(
                    ReplicatedMap.of(member, "map"),
                    ReplicatedLock.of(member, "locks"),
                    LeaderElection.of(member, "locks"),
                    ReplicatedQueue.of(member, "queue"),
                    ReplicatedCounter.of(member, "counter"))) {
                methods(recipe).forEach(method -> checkArguments(recipe, method));
            }
        }
    }

    private static void checkArguments(Object recipe, Method method) {
        Class<?>[] types = method.getParameterTypes();
        for (int i = 0; i < types.length; i++) {
            Object[] arguments = validArguments(method);
            if (!types[i].isPrimitive()) {
                arguments[i] = null;
                assertThatThrownBy(() -> method.invoke(recipe, arguments), "%s", method)
                        .cause()
                        .isInstanceOf(NullPointerException.class)
                        .hasMessageMatching("The argument '\\w+' is null, but a value is required.");
            }
            if (types[i] == String.class) {
                arguments[i] = "\ud83d\ude00\ud83d";
                assertThatThrownBy(() -> method.invoke(recipe, arguments), "%s", method)
                        .cause()
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("unpaired surrogate \\ud83d at index 2");
            }
        }
    }

    @Test
    void anOversizedArgumentFailsOnlyItsCall() {
        try (Member member = start()) {
            String tooLong = "x".repeat(1_001);
            ReplicatedMap map = ReplicatedMap.of(member, "map");
            List<Runnable> calls = List.of(
                    () -> map.put(tooLong, new byte[0]),
                    () -> map.put("key", new byte[1_001]),
                    () -> ReplicatedLock.of(member, "locks").tryLock("lock", tooLong, 1),
                    () -> ReplicatedQueue.of(member, "queue").offer(new byte[1_001]),
                    () -> LeaderElection.of(member, "locks").run(tooLong, "ann", 1_000, NO_LISTENER, Runnable::run));
            calls.forEach(call -> assertThatThrownBy(call::run).isInstanceOf(EntryTooLargeException.class));
            assertThat(map.putIfAbsent("key", new byte[0]).done()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releasingWorksOnAnInterruptedThread(boolean viaClient) {
        try (Member member = start();
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            ReplicatedMap map = viaClient ? ReplicatedMap.of(client, "map") : ReplicatedMap.of(member, "map");
            ReplicatedLock locks = viaClient ? ReplicatedLock.of(client, "locks") : ReplicatedLock.of(member, "locks");
            ReplicatedQueue queue =
                    viaClient ? ReplicatedQueue.of(client, "queue") : ReplicatedQueue.of(member, "queue");
            map.put("a", new byte[0], Long.MAX_VALUE);
            long version = map.put("b", new byte[0], Long.MAX_VALUE);
            long token = locks.tryLock("lock", "ann", Long.MAX_VALUE).holder().token();
            queue.offer(new byte[0]);
            queue.offer(new byte[0]);
            long first = queue.take(Long.MAX_VALUE).orElseThrow().token();
            long second = queue.take(Long.MAX_VALUE).orElseThrow().token();

            Thread.currentThread().interrupt();
            List<Boolean> results;
            try {
                results = List.of(
                        map.remove("a"),
                        map.remove("b", version).done(),
                        locks.unlock("lock", token),
                        queue.done(first),
                        queue.giveBack(second));
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
            assertThat(results).containsOnly(true);
        }
    }

    @Test
    void aReleaseThatAnInterruptWithdrewIsSubmittedAgain() {
        AtomicInteger submissions = new AtomicInteger();
        ReplicatedLock locks = new ReplicatedLock(machine(() -> {
            if (submissions.incrementAndGet() == 1) {
                Thread.currentThread().interrupt();
                throw new NotDoneException("The thread was interrupted.");
            }
            return new LockCommand.Result(true, null);
        }));
        boolean wasHeld = locks.unlock("lock", 1);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(wasHeld).isTrue();
        assertThat(submissions).hasValue(2);
    }
}
