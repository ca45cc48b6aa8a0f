package dev.pando.internal.command;

import java.util.AbstractQueue;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The appends of one session that have no sequence number yet. They leave in arrival order, except that an
 * {@linkplain dev.pando.Codec#isUrgent urgent} command overtakes the others if its thread has none among them. Runs on the
 * event loop of the client or member that sends the appends.
 */
public final class SendQueue<T extends InflightWindow.Item> extends AbstractQueue<T> {
    /** How often the first ordinary append may be overtaken, so that a flood of urgent commands cannot starve it. */
    static final int MAX_OVERTAKES = 4096;

    private final ArrayDeque<T> front = new ArrayDeque<>(0);
    private final ArrayDeque<T> ordinary = new ArrayDeque<>(0);

    /** The number of ordinary appends by thread. Null until an urgent command meets a backlog. */
    private @Nullable Map<Integer, Integer> callers;

    private int overtakes;

    @Override
    public boolean offer(T append) {
        if (append.isUrgent() && mayOvertake(append)) {
            overtakes++;
            return front.add(append);
        }
        count(append, 1);
        return ordinary.add(append);
    }

    private boolean mayOvertake(T append) {
        if (ordinary.isEmpty()) {
            overtakes = 0;
            return true;
        }
        if (callers == null) {
            callers = new HashMap<>();
            ordinary.forEach(each -> count(each, 1));
        }
        return overtakes < MAX_OVERTAKES && !callers.containsKey(append.caller());
    }

    private void count(T append, int change) {
        if (callers != null) {
            callers.merge(append.caller(), change, (count, more) -> count + more == 0 ? null : count + more);
        }
    }

    /** Puts back an append that is older than all queued ones. */
    public void addFirst(T append) {
        front.addFirst(append);
    }

    @Override
    public @Nullable T peek() {
        return front.isEmpty() ? ordinary.peek() : front.peek();
    }

    @Override
    public @Nullable T poll() {
        if (!front.isEmpty() || ordinary.isEmpty()) {
            return front.poll();
        }
        T append = ordinary.remove();
        overtakes = 0;
        count(append, -1);
        if (ordinary.isEmpty()) {
            callers = null;
        }
        return append;
    }

    @Override
    public int size() {
        return front.size() + ordinary.size();
    }

    /** Takes linear time, unlike removal through the iterator. */
    @Override
    public boolean removeIf(Predicate<? super T> filter) {
        boolean isChanged = ordinary.removeIf(filter);
        if (isChanged) {
            callers = null;
        }
        return front.removeIf(filter) || isChanged;
    }

    @Override
    public Iterator<T> iterator() {
        return new Iterator<>() {
            private final Iterator<T> first = front.iterator();
            private final Iterator<T> second = ordinary.iterator();
            private @Nullable T lastOrdinary;

            @Override
            public boolean hasNext() {
                return first.hasNext() || second.hasNext();
            }

            @Override
            public T next() {
                if (first.hasNext()) {
                    return first.next();
                }
                lastOrdinary = second.next();
                return lastOrdinary;
            }

            @Override
            public void remove() {
                if (lastOrdinary == null) {
                    first.remove();
                } else {
                    second.remove();
                    count(lastOrdinary, -1);
                }
            }
        };
    }
}
