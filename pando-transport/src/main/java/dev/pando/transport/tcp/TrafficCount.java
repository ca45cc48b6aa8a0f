package dev.pando.transport.tcp;

import dev.pando.transport.Transport;
import java.util.concurrent.atomic.LongAdder;

/** Counts the connections and bytes of a transport. Thread-safe. */
final class TrafficCount {
    private final LongAdder connections = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder receivedBytes = new LongAdder();

    void opened() {
        connections.increment();
    }

    void ended() {
        connections.decrement();
    }

    void sent(long bytes) {
        sentBytes.add(bytes);
    }

    void received(long bytes) {
        receivedBytes.add(bytes);
    }

    Transport.Traffic totals() {
        return new Transport.Traffic(connections.sum(), sentBytes.sum(), receivedBytes.sum());
    }
}
