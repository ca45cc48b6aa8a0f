package dev.pando.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The unacknowledged append requests to one follower, limited in number and in bytes. */
final class Inflight extends ByValue {
    /** In sending order, so last indexes increase. */
    private final Deque<Sent> requests = new ArrayDeque<>();

    /** The total size of {@link #requests}. */
    private long bytes;

    private record Sent(long lastIndex, long bytes) {}

    Inflight copy() {
        Inflight copy = new Inflight();
        copy.requests.addAll(requests);
        copy.bytes = bytes;
        return copy;
    }

    long bytes() {
        return bytes;
    }

    /** Returns whether another request may be sent. That request may exceed the byte limit. */
    boolean hasCapacity(CoreOptions options) {
        return requests.size() < options.maxInflightMessages() && bytes < options.maxInflightBytes();
    }

    void add(long lastIndex, long requestBytes) {
        requests.addLast(new Sent(lastIndex, requestBytes));
        bytes += requestBytes;
    }

    /** Releases every request that ends at or before {@code index}. */
    void freeUpTo(long index) {
        Sent oldest = requests.peekFirst();
        while (oldest != null && oldest.lastIndex <= index) {
            bytes -= oldest.bytes;
            requests.removeFirst();
            oldest = requests.peekFirst();
        }
    }

    void clear() {
        requests.clear();
        bytes = 0;
    }

    @Override
    Object[] values() {
        return new Object[] {List.copyOf(requests), bytes};
    }
}
