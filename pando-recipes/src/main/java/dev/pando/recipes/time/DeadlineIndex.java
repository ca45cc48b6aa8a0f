package dev.pando.recipes.time;

import dev.pando.StateMachine;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A state machine's deadlines, ordered by time and then by key. The index is derived from the state and is not part of
 * a snapshot. Not thread-safe.
 */
public final class DeadlineIndex<K extends Comparable<K>> {
    private final TreeSet<Deadline<K>> deadlines = new TreeSet<>();

    /** The time of the first deadline. It is cached because the runtime asks for it before each command. */
    private long nextMs = StateMachine.NO_DEADLINE;

    private record Deadline<K extends Comparable<K>>(long atMs, K key) implements Comparable<Deadline<K>> {
        @Override
        public int compareTo(Deadline<K> other) {
            return atMs == other.atMs ? key.compareTo(other.key) : Long.compare(atMs, other.atMs);
        }
    }

    /** Adds a deadline, unless it is {@link Deadlines#NEVER}. */
    public void add(long atMs, K key) {
        if (atMs != Deadlines.NEVER) {
            deadlines.add(new Deadline<>(atMs, key));
            nextMs = Math.min(nextMs, atMs);
        }
    }

    public void remove(long atMs, K key) {
        if (atMs != Deadlines.NEVER && deadlines.remove(new Deadline<>(atMs, key)) && atMs == nextMs) {
            nextMs = deadlines.isEmpty()
                    ? StateMachine.NO_DEADLINE
                    : deadlines.first().atMs();
        }
    }

    public void clear() {
        deadlines.clear();
        nextMs = StateMachine.NO_DEADLINE;
    }

    /** Returns the earliest deadline, or {@link StateMachine#NO_DEADLINE}, in constant time. */
    public long nextMs() {
        return nextMs;
    }

    /** Returns the key of the earliest deadline if that deadline has been reached, otherwise null. */
    public @Nullable K firstDue(long nowMs) {
        return nextMs > nowMs || deadlines.isEmpty() ? null : deadlines.first().key();
    }
}
