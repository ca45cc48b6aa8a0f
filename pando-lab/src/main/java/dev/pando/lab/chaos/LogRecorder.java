package dev.pando.lab.chaos;

import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.testkit.oracle.CommittedWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Records, on its own thread, every Raft log entry that a {@link Listener} delivers, until the listener ends. */
final class LogRecorder {
    private static final int TIMEOUT_SECONDS = 60;

    private final String reader;

    // Guarded by this.
    private final List<CommittedWrite> entries = new ArrayList<>();
    private long lastIndex;
    private boolean hasEnded;
    private @Nullable String failure;

    private LogRecorder(String reader) {
        this.reader = reader;
    }

    /** Starts recording. */
    static LogRecorder to(Listener listener, String reader) {
        LogRecorder recorder = new LogRecorder(reader);
        Thread.ofPlatform().daemon().name("chaos-listener").start(() -> recorder.run(listener));
        return recorder;
    }

    private void run(Listener listener) {
        try {
            listener.forEach(this::add);
            end(null);
        } catch (RuntimeException e) {
            end(e.toString());
        }
    }

    private synchronized void add(Entry entry) {
        entries.add(ObservedLog.of(entry));
        lastIndex = entry.index();
        notifyAll();
    }

    private synchronized void end(@Nullable String why) {
        hasEnded = true;
        failure = why;
        notifyAll();
    }

    /** Waits up to a minute for the listener to reach an index or end, and returns what it received. */
    synchronized ObservedLog upTo(long index) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (lastIndex < index && !hasEnded) {
            long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0) {
                return new ObservedLog(
                        reader,
                        List.copyOf(entries),
                        "the remaining entries did not arrive within " + TIMEOUT_SECONDS + " s");
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
        return new ObservedLog(reader, List.copyOf(entries), failure);
    }
}
