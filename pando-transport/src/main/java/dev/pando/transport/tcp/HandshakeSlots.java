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
 * Limits the number of connections that have not completed Pando's handshake on one listener. At the limit, one of them
 * is evicted: rejecting the newest instead would let a few idle connections lock out every member. The victim comes
 * from the address with the most pending connections, so a flood mostly evicts itself. Among those, connections that
 * have sent nothing go first, and then the oldest. Thread-safe.
 */
final class HandshakeSlots {
    private final int max;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition slotFreed = lock.newCondition();

    /** In arrival order. Guarded by the lock. */
    private final Map<Pending, Stage> slots = new LinkedHashMap<>();

    HandshakeSlots(int max) {
        this.max = max;
    }

    /** The progress of a pending connection. */
    private enum Stage {
        NO_DATA,
        HAS_DATA,
        /** The connection is being evicted. */
        EVICTED
    }

    /** A connection that has not completed the handshake. */
    interface Pending {
        /** Returns the peer's address. */
        InetAddress from();

        /** Closes the connection soon because too many are pending. Must not block. */
        void evict();

        /** Closes the connection soon because the listener is closing. Must not block. */
        void dismiss();
    }

    /** Takes a slot. If none is free, evicts a connection and waits until it has left. */
    void enter(Pending pending) {
        lock.lock();
        try {
            while (slots.size() >= max) {
                evictOne();
                if (slots.size() >= max) { // unless it left at once
                    slotFreed.awaitUninterruptibly();
                }
            }
            slots.put(pending, Stage.NO_DATA);
        } finally {
            lock.unlock();
        }
    }

    private void evictOne() {
        Pending victim = chooseVictim();
        if (victim != null) {
            slots.put(victim, Stage.EVICTED);
            victim.evict();
        }
    }

    private @Nullable Pending chooseVictim() {
        List<Pending> candidates = slots.keySet().stream()
                .filter(pending -> slots.get(pending) != Stage.EVICTED)
                .toList();
        Map<InetAddress, Long> countsByAddress =
                candidates.stream().collect(Collectors.groupingBy(Pending::from, Collectors.counting()));
        Function<Pending, Long> countAtAddress = pending -> countsByAddress.getOrDefault(pending.from(), 0L);
        return candidates.stream() // ties go to the oldest
                .min(Comparator.comparing(countAtAddress).reversed().thenComparing(slots::get))
                .orElse(null);
    }

    /** Records that the connection has sent data. */
    void onFirstBytes(Pending pending) {
        lock.lock();
        try {
            slots.replace(pending, Stage.NO_DATA, Stage.HAS_DATA);
        } finally {
            lock.unlock();
        }
    }

    void leave(Pending pending) {
        lock.lock();
        try {
            slots.remove(pending);
            slotFreed.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Closes all pending connections. */
    void clear() {
        lock.lock();
        try {
            List.copyOf(slots.keySet()).forEach(Pending::dismiss);
        } finally {
            lock.unlock();
        }
    }
}
