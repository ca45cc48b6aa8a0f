package dev.pando.service.snapshot;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A collection or map, and what a restore has to put in it.
 *
 * @param contents the elements, or the keys and values in turn
 */
record Filling(Object container, List<@Nullable Object> contents) {
    /**
     * Fills containers that call the application's code. One's comparator may read another, so a container that does not
     * regain its order is filled again after the others.
     */
    static void runAll(List<Filling> fillings) {
        List<Filling> pending = new ArrayList<>(fillings);
        boolean hasProgressed = true;
        while (hasProgressed && pending.size() > 1) {
            hasProgressed = pending.removeIf(Filling::tryRun);
        }
        pending.forEach(Filling::run);
    }

    /** Returns whether the container has regained its elements in their order. */
    private boolean tryRun() {
        try {
            run();
        } catch (RuntimeException e) {
            return false; // the last attempt throws it
        }
        int position = 0;
        for (Object element : elements()) {
            if (position >= contents.size() || element != contents.get(position)) {
                return false;
            }
            position += stride();
        }
        return position == contents.size();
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
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }

    private int stride() {
        return container instanceof Map ? 2 : 1;
    }
}
