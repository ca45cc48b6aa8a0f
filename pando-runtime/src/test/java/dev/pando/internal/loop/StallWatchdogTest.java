package dev.pando.internal.loop;

import static dev.pando.internal.loop.StallWatchdog.STALLED_SAMPLES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test takes the samples itself. */
final class StallWatchdogTest {
    private static final StackTraceElement IN_JDK =
            new StackTraceElement(null, "java.base", null, "sun.nio.ch.FileChannelImpl", "force", null, 1);
    private static final StackTraceElement IN_STORAGE = new StackTraceElement("dev.pando.storage.A", "read", null, 1);
    private static final StackTraceElement IN_APPLICATION = new StackTraceElement("com.example.A", "apply", null, 1);

    private final List<Runnable> samplers = new ArrayList<>();
    private final StallWatchdog watchdog = new StallWatchdog(sample -> {
        samplers.add(sample);
        return () -> samplers.remove(sample);
    });
    private final TaskTracker tasks = new TaskTracker();
    private final List<String> messages = new ArrayList<>();
    private final List<List<StackTraceElement>> stacks = new ArrayList<>();

    @BeforeEach
    void watch() {
        watchdog.watch(tasks, this::stalled);
    }

    private void stalled(String message, Throwable stack) {
        messages.add(message);
        stacks.add(List.of(stack.getStackTrace()));
    }

    private void sample(int times) {
        for (int i = 0; i < times; i++) {
            samplers.forEach(Runnable::run);
        }
    }

    /** Begins a task on a thread that claims to have this stack. */
    private void beginAt(StackTraceElement... stack) throws InterruptedException {
        Thread thread = new Thread(tasks::begin, "loop") {
            @Override
            public StackTraceElement[] getStackTrace() {
                return stack;
            }
        };
        thread.start();
        thread.join();
    }

    @Test
    void eachStallIsReportedOnceWithItsStack() throws InterruptedException {
        beginAt(IN_JDK, IN_APPLICATION);
        sample(STALLED_SAMPLES);
        assertThat(stacks).isEmpty();
        sample(100);
        beginAt(IN_APPLICATION, IN_STORAGE);
        sample(STALLED_SAMPLES + 1);
        assertThat(stacks).containsExactly(List.of(IN_JDK, IN_APPLICATION), List.of(IN_APPLICATION, IN_STORAGE));
        assertThat(messages.get(0)).startsWith("Application code has held thread loop for more than 2 s");
    }

    @Test
    void aTaskIsStalledOnlyOnceItsProgressStops() throws InterruptedException {
        AtomicLong progress = new AtomicLong();
        StallWatchdog.Reporter reporter = this::stalled;
        watchdog.watch(tasks, reporter.withProgress(progress::get));
        beginAt(IN_APPLICATION);
        for (int i = 0; i < 100; i++) {
            progress.incrementAndGet();
            sample(STALLED_SAMPLES);
        }
        assertThat(stacks).isEmpty();

        sample(1);
        assertThat(stacks).containsExactly(List.of(IN_APPLICATION));
    }

    @Test
    void aBusyOrIdleLoopIsNotStalled() {
        for (int i = 0; i < 100; i++) {
            tasks.begin();
            sample(1);
            tasks.end();
        }
        sample(100);
        assertThat(messages).isEmpty();
    }

    @Test
    void waitingForPandosDiskIsNotAStall() throws InterruptedException {
        beginAt(IN_JDK, IN_STORAGE, IN_APPLICATION);
        sample(100);
        assertThat(messages).isEmpty();
    }

    @Test
    void recipeIsNotApplicationCodeUnlessItCallsOrIsCalledByTheApplication() throws InterruptedException {
        StackTraceElement inRecipe = new StackTraceElement("dev.pando.recipes.MapMachine", "restore", null, 1);
        StackTraceElement inRuntime = new StackTraceElement("dev.pando.runtime.A", "read", null, 1);
        beginAt(IN_JDK, inRuntime, inRecipe, inRuntime, IN_JDK);
        sample(100);
        assertThat(messages).isEmpty();

        beginAt(IN_APPLICATION, inRecipe, inRuntime);
        sample(100);
        beginAt(inRecipe, IN_APPLICATION, inRuntime);
        sample(100);
        assertThat(messages).hasSize(2);
    }

    @Test
    void aThreadThatHoldsTwoLoopsIsReportedOnce() {
        TaskTracker inner = new TaskTracker();
        watchdog.watch(inner, this::stalled);
        tasks.begin();
        sample(1);
        inner.begin();
        sample(100);
        assertThat(messages).hasSize(1);
    }

    @Test
    void oneSamplerRunsWhileAnythingIsWatched() {
        TaskTracker other = new TaskTracker();
        watchdog.watch(other, this::stalled);
        watchdog.unwatch(tasks);
        assertThat(samplers).hasSize(1);
        watchdog.unwatch(other);
        assertThat(samplers).isEmpty();
        watchdog.watch(other, this::stalled);
        assertThat(samplers).hasSize(1);
    }
}
