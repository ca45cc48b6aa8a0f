package dev.pando.runtime.statemachine;

import dev.pando.internal.loop.EventLoop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The waiting queries of one state machine, by key and in order of arrival. Runs on the state machine loop. */
final class WaitLines {
    /** How long a caller that was woken alone has before others are woken too. */
    private static final long TURN_NANOS = 250_000_000;

    private static final int TURN_GROWTH = 4;
    private static final long ALL = Integer.MAX_VALUE;

    private final EventLoop loop;
    private final Consumer<Runnable> whenReadable;

    /** No line is empty. The line without a key waits for any change. */
    private final Map<Optional<String>, Line> lines = new LinkedHashMap<>();

    /** How many queries of each line are to run. */
    private final Map<Line, Long> due = new LinkedHashMap<>();

    /** A waiting query, compared by identity. */
    abstract static class Waiter {
        private @Nullable Line line;

        /** Runs the query again, and returns whether it still waits. */
        abstract boolean retry();

        /** Returns the key for which the query waits after its last run. */
        abstract Optional<String> key();
    }

    private static final class Line {
        final Optional<String> key;
        final Set<Waiter> waiters = new LinkedHashSet<>();
        boolean isTurnTimed;

        /** How many queries run when the current turn ends. Grows until a null result shows that nothing is left. */
        long nextCount;

        Line(Optional<String> key) {
            this.key = key;
        }
    }

    /** @param whenReadable runs a task once the state machine can be read */
    WaitLines(EventLoop loop, Consumer<Runnable> whenReadable) {
        this.whenReadable = whenReadable;
        this.loop = loop;
    }

    /** Puts a query that has returned null into the line for its key, unless it is there. */
    void place(Waiter waiter) {
        Optional<String> key = waiter.key();
        if (waiter.line == null || !waiter.line.key.equals(key)) {
            remove(waiter);
            waiter.line = lines.computeIfAbsent(key, Line::new);
            waiter.line.waiters.add(waiter);
        }
        waiter.line.nextCount = 1;
    }

    void remove(Waiter waiter) {
        Line line = waiter.line;
        waiter.line = null;
        if (line != null && line.waiters.remove(waiter) && line.waiters.isEmpty()) {
            lines.remove(line.key);
        }
    }

    void wake(String key) {
        mark(Optional.of(key), ALL);
    }

    void wakeOne(String key) {
        mark(Optional.of(key), 1);
    }

    void wakeAll() {
        lines.values().forEach(line -> due.put(line, ALL));
    }

    void onChange() {
        mark(Optional.empty(), ALL);
    }

    private void mark(Optional<String> key, long count) {
        Line line = lines.get(key);
        if (line != null) {
            due.merge(line, count, Long::sum);
        }
    }

    void runDue() {
        while (!due.isEmpty()) {
            Line line = due.keySet().iterator().next();
            long count = Objects.requireNonNull(due.remove(line));
            run(line, count);
            if (count < ALL) {
                timeTurn(line, line.nextCount);
            }
        }
    }

    /** Returns whether all that ran got a result. */
    private boolean run(Line line, long count) {
        boolean haveAllEnded = true;
        for (Waiter waiter : line.waiters.stream().limit(count).toList()) {
            if (waiter.retry()) {
                haveAllEnded = false;
                place(waiter);
            } else {
                remove(waiter);
            }
        }
        return haveAllEnded;
    }

    private void timeTurn(Line line, long nextCount) {
        line.nextCount = nextCount;
        if (!line.isTurnTimed && !line.waiters.isEmpty()) {
            line.isTurnTimed = true;
            loop.schedule(
                    TURN_NANOS,
                    () -> whenReadable.accept(() -> {
                        line.isTurnTimed = false;
                        if (run(line, line.nextCount)) {
                            timeTurn(line, line.nextCount * TURN_GROWTH);
                        }
                    }));
        }
    }
}
