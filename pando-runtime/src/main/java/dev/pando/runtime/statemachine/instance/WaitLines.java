package dev.pando.runtime.statemachine.instance;

import dev.pando.internal.loop.EventLoop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The waiting queries of one state machine. A waiting query returns null until the state has what it wants, such as an
 * item in a queue. Running all of them after every command would be slow, so each waits in the <em>line</em> for its
 * key, in order of arrival. A command wakes a key, and {@link #runDue} runs that line's queries after the batch.
 *
 * <p>If only one caller can take what has arrived, the command calls {@link #wakeOne}, and only the first query runs.
 * Its caller then has a <em>turn</em> of 250 ms to take the item. That caller may have failed, so further queries run
 * after each turn: 1, then 4, then 16, until one of them returns null.
 *
 * <p>Runs on the state machine loop.
 */
public final class WaitLines {
    /** How long a caller that was woken alone has before others are woken too. */
    private static final long TURN_NANOS = 250_000_000;

    private static final int TURN_GROWTH = 4;
    /** A count that covers a whole line, and is small enough to be added up without overflow. */
    private static final long ALL = Integer.MAX_VALUE;

    private final EventLoop loop;
    private final Consumer<Runnable> whenReadable;

    /** No line is empty. The line without a key waits for any change. */
    private final Map<Optional<String>, Line> lines = new LinkedHashMap<>();

    /** How many queries of each line are to run. */
    private final Map<Line, Long> due = new LinkedHashMap<>();

    /** A waiting query, compared by identity. */
    public abstract static class Waiter {
        private @Nullable Line line;

        /** Runs the query again, and returns whether it still waits. */
        public abstract boolean retry();

        /** Returns the key for which the query waits after its last run. */
        public abstract Optional<String> key();
    }

    private static final class Line {
        final Optional<String> key;
        final Set<Waiter> waiters = new LinkedHashSet<>();
        boolean isTurnRunning;

        /** How many queries run when the current turn ends. Grows until a null result shows that nothing is left. */
        long countAfterTurn;

        Line(Optional<String> key) {
            this.key = key;
        }
    }

    /** @param whenReadable runs a task once the state machine can be read */
    public WaitLines(EventLoop loop, Consumer<Runnable> whenReadable) {
        this.whenReadable = whenReadable;
        this.loop = loop;
    }

    /** Puts a query that has returned null into the line for its key, unless it is there. */
    public void place(Waiter waiter) {
        Optional<String> key = waiter.key();
        if (waiter.line == null || !waiter.line.key.equals(key)) {
            remove(waiter);
            waiter.line = lines.computeIfAbsent(key, Line::new);
            waiter.line.waiters.add(waiter);
        }
        waiter.line.countAfterTurn = 1; // the null result shows that nothing is left to take
    }

    public void remove(Waiter waiter) {
        Line line = waiter.line;
        waiter.line = null;
        if (line == null) {
            return;
        }
        boolean wasInLine = line.waiters.remove(waiter);
        if (wasInLine && line.waiters.isEmpty()) {
            lines.remove(line.key);
        }
    }

    void wake(String key) {
        markDue(Optional.of(key), ALL);
    }

    void wakeOne(String key) {
        markDue(Optional.of(key), 1);
    }

    public void wakeAll() {
        lines.values().forEach(line -> due.put(line, ALL));
    }

    public void onChange() {
        markDue(Optional.empty(), ALL);
    }

    private void markDue(Optional<String> key, long count) {
        Line line = lines.get(key);
        if (line != null) {
            due.merge(line, count, Long::sum);
        }
    }

    public boolean hasDue() {
        return !due.isEmpty();
    }

    public void runDue() {
        while (!due.isEmpty()) {
            Line line = due.keySet().iterator().next();
            long count = Objects.requireNonNull(due.get(line));
            due.remove(line);
            run(line, count);
            if (count < ALL) {
                startTurn(line, line.countAfterTurn);
            }
        }
    }

    /** Runs the first queries of a line. Returns whether none of them has to wait any longer. */
    private boolean run(Line line, long count) {
        boolean haveAllEnded = true;
        for (Waiter waiter : line.waiters.stream().limit(count).toList()) {
            boolean stillWaits = waiter.retry();
            if (stillWaits) {
                haveAllEnded = false;
                place(waiter);
            } else {
                remove(waiter);
            }
        }
        return haveAllEnded;
    }

    private void startTurn(Line line, long countAfterTurn) {
        line.countAfterTurn = countAfterTurn;
        if (!line.isTurnRunning && !line.waiters.isEmpty()) {
            line.isTurnRunning = true;
            Runnable onTurnOver = () -> endTurn(line);
            loop.schedule(TURN_NANOS, () -> whenReadable.accept(onTurnOver));
        }
    }

    private void endTurn(Line line) {
        line.isTurnRunning = false;
        boolean mayHaveMore = run(line, line.countAfterTurn);
        if (mayHaveMore) {
            startTurn(line, line.countAfterTurn * TURN_GROWTH);
        }
    }
}
