package dev.pando.internal.loop;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports a task that holds its thread for seconds, once, with the thread's stack. One thread samples all watched
 * executors in the process, and runs only while there are any. Thread-safe.
 *
 * <p>The watchdog counts samples instead of reading a clock, so a pause of the whole process is not a stall.
 */
public final class StallWatchdog {
    public static final StallWatchdog SHARED = new StallWatchdog(StallWatchdog::sampleOnNewThread);

    /** How many further samples must find the same task running. */
    static final int STALLED_SAMPLES = 4;

    private static final long SAMPLE_INTERVAL_MS = 500;

    private final Function<Runnable, Runnable> sampler;
    private final Map<TaskTracker, Watch> watches = new ConcurrentHashMap<>();

    /** Null while nothing is watched. Guarded by this. */
    private @Nullable Runnable stopSampling;

    /** Logs a stall. Called on the watchdog's thread. */
    public interface Reporter {
        /** @param stack has the stack trace of the stalled thread */
        void stalled(String message, Throwable stack);

        /** Returns a number that changes while a long task advances. Such a task is not stalled. */
        default long progress() {
            return 0;
        }

        /** Returns a reporter that logs like this one, and takes its {@link #progress} from a source. */
        default Reporter withProgress(LongSupplier source) {
            return new Reporter() {
                @Override
                public void stalled(String message, Throwable stack) {
                    Reporter.this.stalled(message, stack);
                }

                @Override
                public long progress() {
                    return source.getAsLong();
                }
            };
        }
    }

    /** @param sampler starts running its argument periodically, and returns the action that stops doing so */
    StallWatchdog(Function<Runnable, Runnable> sampler) {
        this.sampler = sampler;
    }

    public synchronized void watch(TaskTracker tasks, Reporter reporter) {
        if (stopSampling == null) {
            stopSampling = sampler.apply(this::sample);
        }
        watches.put(tasks, new Watch(tasks, reporter));
    }

    public synchronized void unwatch(TaskTracker tasks) {
        watches.remove(tasks);
        if (watches.isEmpty() && stopSampling != null) {
            stopSampling.run();
            stopSampling = null;
        }
    }

    private static Runnable sampleOnNewThread(Runnable sample) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(null, task, "pando-stall-watchdog", 0, false);
            thread.setDaemon(true);
            return thread;
        });
        Future<?> unused =
                timer.scheduleWithFixedDelay(sample, SAMPLE_INTERVAL_MS, SAMPLE_INTERVAL_MS, TimeUnit.MILLISECONDS);
        return timer::shutdown;
    }

    private void sample() {
        watches.values().forEach(Watch::sample);
        for (Watch watch : watches.values()) {
            Thread thread = watch.thread;
            if (thread != null && watch.samples >= STALLED_SAMPLES && !watch.isReported) {
                report(watch, thread);
            }
        }
    }

    private void report(Watch stalled, Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        if (isPandosOwnWork(stack) || !stalled.isSameTask()) {
            return;
        }
        for (Watch watch : watches.values()) {
            watch.isReported |= thread.equals(watch.thread); // a thread may run one loop's task within another's
        }
        stalled.reporter.stalled(
                "Application code has held thread " + thread.getName() + " for more than "
                        + STALLED_SAMPLES * SAMPLE_INTERVAL_MS / 1000
                        + " s, which delays all other work on that thread. Move slow or blocking work to another"
                        + " thread.",
                new StalledHere(stack));
    }

    /** Whether the thread waits for Pando's storage, which reports a slow disk itself, or runs only a recipe's code. */
    private static boolean isPandosOwnWork(StackTraceElement[] stack) {
        List<String> classes = Stream.of(stack)
                .filter(frame -> !isInJdk(frame))
                .map(StackTraceElement::getClassName)
                .toList();
        if (!classes.isEmpty() && classes.get(0).startsWith("dev.pando.storage.")) {
            return true;
        }
        return classes.stream().anyMatch(name -> name.startsWith("dev.pando.recipes."))
                && classes.stream().allMatch(name -> name.startsWith("dev.pando."));
    }

    private static boolean isInJdk(StackTraceElement frame) {
        String module = frame.getModuleName();
        return module != null && (module.startsWith("java.") || module.startsWith("jdk."));
    }

    /** The last sample of one executor. Accessed only by the sampling thread. */
    private static final class Watch {
        private final TaskTracker tasks;
        private final Reporter reporter;
        private @Nullable Thread thread;
        private long task;
        private long progress;
        private long samples;
        private boolean isReported;

        Watch(TaskTracker tasks, Reporter reporter) {
            this.tasks = tasks;
            this.reporter = reporter;
        }

        void sample() {
            long previousProgress = progress;
            progress = reporter.progress();
            if (isSameTask()) {
                samples = progress == previousProgress ? samples + 1 : 0;
            } else {
                thread = tasks.runner();
                task = tasks.started();
                samples = 0;
                isReported = false;
            }
        }

        boolean isSameTask() {
            return thread != null && thread.equals(tasks.runner()) && task == tasks.started();
        }
    }

    /** Carries another thread's stack into the log. */
    private static final class StalledHere extends Exception {
        private static final long serialVersionUID = 1L;

        StalledHere(StackTraceElement[] stack) {
            super("the thread is here");
            setStackTrace(stack);
        }
    }
}
