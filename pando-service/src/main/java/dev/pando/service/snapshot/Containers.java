package dev.pando.service.snapshot;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Finds what decides the behaviour of a collection or map, beside its elements. */
final class Containers {
    private Containers() {}

    static boolean isContainer(Object value) {
        return value instanceof Collection || value instanceof Map;
    }

    /** Returns the elements of a collection, or the keys of a map. */
    static Collection<?> keysOf(Object container) {
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }

    /** Returns whether a value is a container that rejects every change, like the result of {@code List.of}. */
    static boolean isImmutable(Object value) {
        return isOfFactory(value) || isUnmodifiableView(value);
    }

    /** Returns whether a value comes from {@code List.of}, {@code Map.copyOf} or the like. */
    static boolean isOfFactory(Object value) {
        return value.getClass().getName().startsWith("java.util.ImmutableCollections$");
    }

    static boolean isUnmodifiableView(Object value) {
        return value.getClass().getName().startsWith("java.util.Collections$Unmodifiable");
    }

    /** Returns the container or array that a view shows, or the given container if it is no view. */
    static Object backingOf(Object container) {
        boolean isView =
                isUnmodifiableView(container) || container.getClass().getName().equals("java.util.Arrays$ArrayList");
        SerialForm form = isView ? SerialForm.of(container) : null;
        Object backing = form == null || form.parts.isEmpty() ? null : form.parts.get(0);
        return backing == null ? container : backingOf(backing);
    }

    static Object unmodifiable(Object value) {
        if (value instanceof List<?> list) {
            return Collections.unmodifiableList(list);
        } else if (value instanceof Set<?> set) {
            return Collections.unmodifiableSet(set);
        }
        return Collections.unmodifiableMap((Map<?, ?>) value);
    }

    /** Returns a mutable copy of an immutable container, and any other value as it is. */
    static @Nullable Object mutable(@Nullable Object value) {
        if (value == null || !isImmutable(value)) {
            return value;
        } else if (value instanceof Map<?, ?> map) {
            return new LinkedHashMap<>(map);
        }
        return value instanceof Set<?> set ? new LinkedHashSet<>(set) : new ArrayList<>((Collection<?>) value);
    }

    static @Nullable Comparator<?> comparatorOf(Object container) {
        if (container instanceof SortedMap<?, ?> map) {
            return map.comparator();
        } else if (container instanceof SortedSet<?> set) {
            return set.comparator();
        } else if (container instanceof PriorityBlockingQueue<?> queue) {
            return queue.comparator();
        }
        return container instanceof PriorityQueue<?> queue ? queue.comparator() : null;
    }

    /** Returns whether a container promises an order, which a hash table does not. */
    static boolean isOrdered(Object container) {
        Object backing = backingOf(container);
        boolean isTable = container instanceof Set || container instanceof Map;
        return !isTable
                || backing instanceof LinkedHashMap
                || backing instanceof LinkedHashSet
                || backing instanceof SortedMap
                || backing instanceof SortedSet;
    }

    /** Returns whether a hash table still finds its keys, which it does not after their hash codes have changed. */
    static boolean findsItsKeys(Object container) {
        boolean isHashed =
                container instanceof HashMap || container instanceof HashSet || container instanceof ConcurrentHashMap;
        Collection<?> keys = keysOf(container);
        return !isHashed || keys.stream().allMatch(key -> key instanceof String || keys.contains(key));
    }

    /** Returns whether reading a key moves it to the end. The map must find its keys, and is left in its order. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // only an empty clone receives keys of another type
    static boolean hasAccessOrder(Object container) {
        if (!(container instanceof LinkedHashMap<?, ?> map)) {
            return false;
        }
        if (map.size() < 2) {
            if (map.getClass() != LinkedHashMap.class) {
                return false; // adding a key would run the application's code
            }
            Map<Object, Object> probe = (Map<Object, Object>) map.clone();
            probe.clear();
            probe.putAll(Map.of(0, 0, 1, 1));
            return hasAccessOrder(probe);
        }
        Object first = readFirstKey(map);
        if (map.keySet().iterator().next() == first) {
            return false;
        }
        for (int i = 1; i < map.size(); i++) {
            readFirstKey(map);
        }
        return true;
    }

    @SuppressWarnings("ReturnValueIgnored") // the read may move the key
    private static @Nullable Object readFirstKey(Map<?, ?> map) {
        Object first = map.keySet().iterator().next();
        map.getOrDefault(first, null);
        return first;
    }
}
