package dev.pando.transport.tcp;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of connections that have not completed the handshake. At the limit, one of them is evicted:
 * rejecting the newest instead would let a few idle connections lock out every member. The victim comes from the
 * address with the most pending connections, so a flood mostly evicts itself. Among those, connections that have sent
 * nothing go first, and then the oldest.
 */
final class GreetingSlots {
    private final int max;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition left = lock.newCondition();

    /** In arrival order. Guarded by the lock. */
    private final Map<Guest, Standing> guests = new LinkedHashMap<>();

    GreetingSlots(int max) {
        this.max = max;
    }

    /** The progress of a pending connection. */
    private enum Standing {
        SILENT,
        SPEAKING,
        /** The connection is being evicted. */
        LEAVING
    }

    /** A connection that has not completed the handshake. */
    interface Guest {
        /** Returns the peer's address. */
        InetAddress from();

        /** Closes the connection soon because too many are pending. Must not block. */
        void giveWay();

        /** Closes the connection soon because the listener is closing. Must not block. */
        void dismiss();
    }

    /** Takes a slot. If none is free, evicts a connection and waits until it has left. */
    void enter(Guest guest) {
        lock.lock();
        try {
            while (guests.size() >= max) {
                sendOneAway();
                if (guests.size() >= max) { // unless it left at once
                    left.awaitUninterruptibly();
                }
            }
            guests.put(guest, Standing.SILENT);
        } finally {
            lock.unlock();
        }
    }

    private void sendOneAway() {
        Guest one = whoIsInTheWay();
        if (one != null) {
            guests.put(one, Standing.LEAVING);
            one.giveWay();
        }
    }

    private @Nullable Guest whoIsInTheWay() {
        List<Guest> staying = guests.keySet().stream()
                .filter(guest -> guests.get(guest) != Standing.LEAVING)
                .toList();
        Map<InetAddress, Long> crowds =
                staying.stream().collect(Collectors.groupingBy(Guest::from, Collectors.counting()));
        Function<Guest, Long> crowd = guest -> crowds.getOrDefault(guest.from(), 0L);
        return staying.stream() // ties go to the oldest
                .min(Comparator.comparing(crowd).reversed().thenComparing(guests::get))
                .orElse(null);
    }

    /** Records that the connection has sent data. */
    void hasSpoken(Guest guest) {
        lock.lock();
        try {
            guests.replace(guest, Standing.SILENT, Standing.SPEAKING);
        } finally {
            lock.unlock();
        }
    }

    void leave(Guest guest) {
        lock.lock();
        try {
            guests.remove(guest);
            left.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Closes all pending connections. */
    void clear() {
        lock.lock();
        try {
            List.copyOf(guests.keySet()).forEach(Guest::dismiss);
        } finally {
            lock.unlock();
        }
    }
}
