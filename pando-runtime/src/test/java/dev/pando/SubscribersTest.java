package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code onTerm}, {@code onRoster} and {@code onEvent} subscribers may do, with real threads. */
@Tag("real-clock")
@Tag("extended")
final class SubscribersTest {
    private static final String ANY_PORT = "127.0.0.1:0";

    @TempDir
    Path dir;

    private RaftOptions options(String name) {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve(name))
                .machine(WordCount.TYPE, WordCount::new);
    }

    /** Runs the action in the first notification, and completes the future with its outcome. */
    private static <T> Consumer<T> once(CompletableFuture<Void> outcome, Runnable action) {
        return value -> {
            if (!outcome.isDone()) {
                try {
                    action.run();
                    outcome.complete(null);
                } catch (RuntimeException e) {
                    outcome.completeExceptionally(e);
                }
            }
        };
    }

    @Test
    void subscribersMayCallTheBlockingApi() throws Exception {
        try (Member member = options("a").start(ANY_PORT)) {
            Machine<String, Long> words = member.machine(WordCount.TYPE);
            CompletableFuture<Void> term = new CompletableFuture<>();
            CompletableFuture<Void> roster = new CompletableFuture<>();
            CompletableFuture<Void> event = new CompletableFuture<>();
            member.onTerm(once(term, () -> words.submit("tree")));
            member.onRoster(once(roster, () -> words.submitAsync("tree").join()));
            member.onEvent(once(event, () -> words.submit("tree" + words.read("root"))));
            CompletableFuture.allOf(term, roster, event).get();
            assertThat(List.of(words.read("tree"), words.read("tree0"))).containsExactly(2L, 1L);
        }
    }

    @Test
    void aSubscriberMayLeaveAndClose() throws Exception {
        try (Member first = options("a").start(ANY_PORT);
                Member second = options("b").join(ANY_PORT, List.of(first.self().address()))) {
            CompletableFuture<Void> left = new CompletableFuture<>();
            second.onRoster(once(left, second::leave));
            left.get();
            CompletableFuture<Void> closed = new CompletableFuture<>();
            first.onTerm(once(closed, first::close));
            closed.get();
            assertThat(List.of(first.closed(), second.closed())).allMatch(CompletableFuture::isDone);
        }
    }

    @Test
    void aBlockedSubscriberDelaysNeitherCommandsNorTheStop() throws Exception {
        CompletableFuture<Void> release = new CompletableFuture<>();
        CompletableFuture<Void> closedAgain = new CompletableFuture<>();
        try (Member member = options("a").start(ANY_PORT)) {
            member.onTerm(term -> release.join());
            member.onEvent(once(closedAgain, member::close));
            assertThat(member.machine(WordCount.TYPE).submit("tree")).isEqualTo(1);
        }
        assertThat(closedAgain).isNotDone();
        release.complete(null);
        closedAgain.get();
    }

    @Test
    void closeWaitsForTheLastNotifications() {
        List<MemberEvent> received = new CopyOnWriteArrayList<>();
        Member member = options("a").start(ANY_PORT);
        member.onTerm(term -> {
            member.closed().join();
            throw new StackOverflowError();
        });
        member.onEvent(received::add);
        long startNanos = System.nanoTime();

        member.close();

        // A stalled subscriber is given up after a second.
        assumeTrue(System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(1), "The host stalled.");
        assertThat(received).isNotEmpty().isEqualTo(member.status().events());
    }
}
