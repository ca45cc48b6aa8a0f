package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.Raft;
import dev.pando.service.Bank.Overdrawn;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Waits and concurrent calls on one real member. */
@Tag("real-clock")
final class ServiceCallsTest {
    record Add(List<String> words, String wake) implements Command<List<String>> {}

    record Size(Optional<String> waitKey) implements Query<Integer> {}

    record Words(List<String> all) {}

    private static final Size UNKEYED = new Size(Optional.empty());
    private static final Size KEYED = new Size(Optional.of("k"));
    private static final Service SERVICE =
            Service.named("words").command("add", Add.class).query("size", Size.class);

    private final AtomicInteger keyedRuns = new AtomicInteger();
    private final CompletableFuture<Void> waiting = new CompletableFuture<>();
    private final TestCluster cluster = TestCluster.start(
            1,
            SERVICE.error("overdrawn", Overdrawn.class)
                    .onHeap(() -> new Words(new ArrayList<>()))
                    .onCommand(Add.class, ServiceCallsTest::add)
                    .onQuery(Size.class, this::size)
                    .register(Raft.options()));

    private static List<String> add(Words words, Add add, CommandContext context) {
        if (add.words().isEmpty()) {
            throw new Overdrawn(0, 1, "a");
        }
        words.all().addAll(add.words());
        context.wake(add.wake());
        return words.all();
    }

    private int size(Words words, Size size) {
        if (size.equals(KEYED)) {
            keyedRuns.incrementAndGet();
        }
        if (keyedRuns.get() == 2) { // the first run returns the current result, and the second waits for a change
            waiting.complete(null);
        }
        return words.all().size();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void addAndWake(ServiceClient words, String key) {
        words.submit(new Add(List.of("a"), key));
        words.read(UNKEYED);
    }

    @Test
    void keyedWaitRunsAgainOnlyWhenItsKeyIsWoken() {
        ServiceClient words = SERVICE.of(cluster.newClient());
        var wait = words.awaitAsync(KEYED, size -> size > 0, RealClock.TIMEOUT);
        assertThat(waiting).succeedsWithin(RealClock.TIMEOUT);
        addAndWake(words, "other");
        addAndWake(words, "k");
        assertThat(wait.join()).contains(2);
    }

    @Test
    void cancelledWaitStopsRunningItsQuery() {
        ServiceClient words = SERVICE.of(cluster.newClient());
        var wait = words.awaitAsync(KEYED, size -> false, RealClock.TIMEOUT);
        assertThat(waiting).succeedsWithin(RealClock.TIMEOUT);
        wait.cancel(false);
        addAndWake(words, "k"); // may overtake the cancellation
        int runs = keyedRuns.get();
        addAndWake(words, "k");
        assertThat(keyedRuns).hasValue(runs);
    }

    @Test
    void waitWithoutTimeTestsItsConditionOnce() {
        ServiceClient words = SERVICE.of(cluster.newClient());
        assertThat(words.await(UNKEYED, size -> size == 0, Duration.ZERO)).contains(0);
        assertThat(words.await(UNKEYED, size -> size > 0, Duration.ZERO)).isEmpty();
        assertThatThrownBy(words.awaitAsync(UNKEYED, size -> 1 / size > 0, Duration.ZERO)::join)
                .hasCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void laterCommandsOfABatchDoNotChangeAResult() {
        ServiceClient words = SERVICE.of(cluster.newClient());
        var results = Stream.generate(() -> words.submitAsync(new Add(List.of("a"), "k")))
                .limit(50)
                .toList();
        assertThat(results).map(result -> result.join().size()).doesNotHaveDuplicates();
    }

    @Test
    void errorThatTheCallerDoesNotDeclareIsARejection() {
        assertThatThrownBy(() -> SERVICE.of(cluster.newClient()).submit(new Add(List.of(), "k")))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContainingAll("'overdrawn'", "a has only 0.");
    }
}
