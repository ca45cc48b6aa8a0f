package dev.pando.service.snapshot;

import dev.pando.service.values.Property;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A collection or map, and what a restore has to put in it.
 *
 * @param contents the elements, or the keys and values in turn
 * @param field the field that holds the container, for the messages of a trial; otherwise null
 */
record Filling(
        Object container,
        List<@Nullable Object> contents,
        @Nullable Property field) {
    /**
     * Fills containers that call the application's code. One's comparator may read another, so a container that does not
     * regain its order is filled again after the others.
     *
     * @return the fillings that the caller must still run
     */
    static List<Filling> runIndependent(List<Filling> fillings) {
        List<Filling> pending = new ArrayList<>(fillings);
        boolean hasProgressed = true;
        while (hasProgressed && pending.size() > 1) {
            hasProgressed = pending.removeIf(Filling::tryRun);
        }
        return pending;
    }

    /** Returns whether the container has regained its elements in their order. */
    private boolean tryRun() {
        try {
            run();
        } catch (RuntimeException e) {
            return false; // the last attempt throws it
        }
        return isInOrder(elements(), 0);
    }

    /** Returns whether another container holds these very contents. */
    boolean hasContentsOf(Object other) {
        return isInOrder(Containers.keysOf(other), 0)
                && (!(other instanceof Map<?, ?> map) || isInOrder(map.values(), 1));
    }

    /** @param first 0 to compare with the elements or keys, and 1 with the values */
    @SuppressWarnings("ReferenceEquality")
    private boolean isInOrder(Collection<?> elements, int first) {
        int position = first;
        for (Object element : elements) {
            if (position >= contents.size() || element != contents.get(position)) {
                return false;
            }
            position += stride();
        }
        return position == contents.size() + first;
    }

    @SuppressWarnings("unchecked") // the contents have the shapes of the container's type arguments
    void run() {
        if (container instanceof Collection<?> collection) {
            collection.clear();
            ((Collection<@Nullable Object>) collection).addAll(contents);
            return;
        }
        Map<@Nullable Object, @Nullable Object> map = (Map<@Nullable Object, @Nullable Object>) container;
        map.clear();
        for (int i = 0; i < contents.size(); i += 2) {
            map.put(contents.get(i), contents.get(i + 1));
        }
    }

    int size() {
        return elements().size();
    }

    int expectedSize() {
        return contents.size() / stride();
    }

    private Collection<?> elements() {
        return Containers.keysOf(container);
    }

    private int stride() {
        return container instanceof Map ? 2 : 1;
    }
}
