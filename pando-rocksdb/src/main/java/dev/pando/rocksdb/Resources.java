package dev.pando.rocksdb;

import java.util.ArrayDeque;
import java.util.Deque;
import org.rocksdb.AbstractNativeReference;

/** Native objects that are freed together, last first. Not thread-safe. */
final class Resources {
    private final Deque<AbstractNativeReference> objects = new ArrayDeque<>();

    <T extends AbstractNativeReference> T add(T object) {
        objects.push(object);
        return object;
    }

    void close() {
        while (!objects.isEmpty()) {
            objects.pop().close();
        }
    }
}
