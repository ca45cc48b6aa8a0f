package dev.pando.internal.command;

import java.util.AbstractQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The appends of one session that wait to be sent, and have no sequence number yet. They leave in arrival order, except
 * that an {@linkplain dev.pando.Codec#isUrgent urgent} command may overtake the ordinary ones. The appends of one
 * thread must stay in order, so a command does not overtake while its own thread has an ordinary append in the queue.
 *
 * <p>Runs on the event loop of the client or member that sends the appends.
 */
public final class SendQueue<T extends InflightWindow.Item> extends AbstractQueue<T> {
    /** How often the first ordinary append may be overtaken, so that a flood of urgent commands cannot starve it. */
    static final int MAX_OVERTAKES = 4096;

    /** The appends that leave before all ordinary ones: urgent commands, and appends that were put back. */
    private final ArrayDeque<T> front = new ArrayDeque<>(0);

    private final ArrayDeque<T> ordinary = new ArrayDeque<>(0);

    /**
     * How many ordinary appends each thread has queued. Null while they are not counted: counting starts only when an
     * urgent command finds ordinary appends ahead of it.
     */
    private @Nullable Map<Integer, Integer> ordinaryCountByCaller;

    /** How many urgent commands have overtaken the first ordinary append. */
    private int overtakes;

    @Override
    public boolean offer(T append) {
        if (append.isUrgent()) {
            addUrgent(append);
        } else {
            addOrdinary(append);
        }
        return true;
    }

    private void addUrgent(T append) {
        if (ordinary.isEmpty()) {
            overtakes = 0;
        } else if (ordinaryCountByCaller == null) {
            ordinaryCountByCaller = new HashMap<>();
            ordinary.forEach(queued -> count(queued, 1));
        }
        boolean followsOwnAppend = ordinaryCountByCaller != null && ordinaryCountByCaller.containsKey(append.caller());
        boolean mayOvertake = ordinary.isEmpty() || (overtakes < MAX_OVERTAKES && !followsOwnAppend);
        if (mayOvertake) {
            overtakes++;
            front.add(append);
        } else {
            addOrdinary(append);
        }
    }

    private void addOrdinary(T append) {
        count(append, 1);
        ordinary.add(append);
    }

    /** Adjusts the count of an append's thread, and removes a count that reaches 0. */
    private void count(T append, int change) {
        if (ordinaryCountByCaller != null) {
            ordinaryCountByCaller.merge(
                    append.caller(), change, (count, more) -> count + more == 0 ? null : count + more);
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
            ordinaryCountByCaller = null;
        }
        return append;
    }

    @Override
    public int size() {
        return front.size() + ordinary.size();
    }

    /** Sorts some of the ordinary appends among the places that they hold. The others stay where they are. */
    public void sort(Predicate<? super T> isMovable, Comparator<? super T> order) {
        List<T> all = new ArrayList<>(ordinary);
        int[] places = IntStream.range(0, all.size())
                .filter(place -> isMovable.test(all.get(place)))
                .toArray();
        List<T> sorted = IntStream.of(places).mapToObj(all::get).sorted(order).toList();
        for (int i = 0; i < places.length; i++) {
            all.set(places[i], sorted.get(i));
        }
        ordinary.clear();
        ordinary.addAll(all);
    }

    /** Takes linear time, unlike removal through the iterator. */
    @Override
    public boolean removeIf(Predicate<? super T> filter) {
        boolean hasRemovedOrdinary = ordinary.removeIf(filter);
        if (hasRemovedOrdinary) {
            ordinaryCountByCaller = null;
        }
        boolean hasRemovedFront = front.removeIf(filter);
        return hasRemovedFront || hasRemovedOrdinary;
    }

    @Override
    public Iterator<T> iterator() {
        return new Iterator<>() {
            private final Iterator<T> frontIterator = front.iterator();
            private final Iterator<T> ordinaryIterator = ordinary.iterator();
            /** Null while the iteration is still in the front queue. */
            private @Nullable T lastOrdinary;

            @Override
            public boolean hasNext() {
                return frontIterator.hasNext() || ordinaryIterator.hasNext();
            }

            @Override
            public T next() {
                if (frontIterator.hasNext()) {
                    return frontIterator.next();
                }
                lastOrdinary = ordinaryIterator.next();
                return lastOrdinary;
            }

            @Override
            public void remove() {
                if (lastOrdinary == null) {
                    frontIterator.remove();
                } else {
                    ordinaryIterator.remove();
                    count(lastOrdinary, -1);
                }
            }
        };
    }
}
