package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.Raft;
import dev.pando.recipes.thread.DaemonTimer;
import dev.pando.recipes.thread.LeaseTimer;
import dev.pando.recipes.thread.RecipeThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The timers of locks, elections and queues, on real threads. */
@Tag("real-clock")
final class DaemonTimerTest {
    private final List<Thread> created = new CopyOnWriteArrayList<>();
    private volatile boolean isExhausted;

    private final RecipeThreads threads = new RecipeThreads(task -> {
        if (isExhausted) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        Thread thread = new Thread(task);
        created.add(thread);
        return thread;
    });

    private LeaseTimer begin() {
        LeaseTimer timer = new DaemonTimer(threads);
        timer.begin();
        return timer;
    }

    @Test
    @Tag("slow")
    void blockedTasksHoldUpNoOtherTimerAndTheThreadsEndWithTheLastTimer() throws Exception {
        CountDownLatch running = new CountDownLatch(50);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        for (int i = 0; i < 50; i++) {
            LeaseTimer timer = begin();
            timer.after(1_000, () -> {
                timer.promptlyAfter(0, running::countDown);
                gate.join();
                timer.end();
            });
        }
        running.await();

        gate.complete(null);
        for (Thread thread : created) {
            thread.join();
        }
    }

    @Test
    void blockedLoggerHoldsUpOnlyOtherMessages() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        CompletableFuture<Void> logged = new CompletableFuture<>();
        CompletableFuture<Void> ran = new CompletableFuture<>();
        LeaseTimer first = begin();
        LeaseTimer second = begin();

        first.log(gate::join);
        second.log(() -> logged.complete(null));
        second.after(0, () -> ran.complete(null));

        ran.join();
        assertThat(logged).isNotDone();
        first.end();
        second.end();
        gate.complete(null);
        logged.join();
    }

    @Test
    void timerThatCannotGetItsThreadsFailsToBeginAndALaterOneWorks() {
        isExhausted = true;
        assertThatThrownBy(this::begin).isInstanceOf(NotDoneException.class);

        isExhausted = false;
        begin().end();
        assertThat(created).hasSize(3);
    }

    @Test
    @Tag("slow")
    void lossIsReportedWhileACallbackBlocksAndNoThreadCanStart() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        LeaseTimer blocked = begin();
        blocked.after(0, gate::join);
        isExhausted = true;
        try (Member member =
                ReplicatedLock.register(Raft.options().ephemeral(), "locks").start("127.0.0.1:0")) {
            ReplicatedLock locks = ReplicatedLock.of(member, "locks");
            LockHandle handle = locks.acquisition(
                            "l", "me", Duration.ofSeconds(4), Duration.ofMinutes(1), new DaemonTimer(threads))
                    .await()
                    .orElseThrow();

            locks.unlock("l", handle.token());

            handle.lost().join();
        } finally {
            gate.complete(null);
            blocked.end();
        }
    }
}
