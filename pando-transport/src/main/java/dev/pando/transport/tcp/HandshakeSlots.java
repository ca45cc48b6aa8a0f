package dev.pando.transport.tcp;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the connections that have not completed Pando's handshake on one listener, and orders their TLS handshakes.
 * Used only by the listener's thread.
 *
 * <p>At the limit, or when file descriptors run out, one of them is evicted: rejecting the newest instead would let a
 * few idle connections lock out every member. The victim comes from the address with the most pending connections, so
 * a flood mostly evicts itself. Among those, connections from which nothing was read go first, and then the oldest.
 *
 * <p>TLS handshakes start at the address with the fewest pending connections, oldest first. When over a quarter of the
 * slots are queued, the newest goes first, because the oldest would time out before they finish. In both orders, the
 * addresses of members have an advantage.
 */
final class HandshakeSlots {
    /** The slots whose descriptors come from the reserve, so that members can connect when clients have the rest. */
    static final int RESERVED = 32;

    /** How many more pending connections a member's address may have before it counts as crowded as another. */
    private static final int MEMBER_ADVANTAGE = 8;

    private static final Comparator<Host> BY_CROWDING = Comparator.comparingInt(Host::crowding);

    private final int max;
    private final DescriptorBudget.Share descriptors;
    private final MemberHosts members;

    /** The addresses with pending connections, in arrival order. */
    private final Map<InetAddress, Host> hosts = new LinkedHashMap<>();

    private int size;

    HandshakeSlots(int max, DescriptorBudget budget, MemberHosts members) {
        this.max = max;
        this.descriptors = budget.share(RESERVED);
        this.members = members;
    }

    /** A connection that has not completed the handshake. */
    interface Pending {
        /** Returns the peer's address. */
        InetAddress from();

        /** Closes the connection because too many are pending. */
        void evict();

        /** Closes the connection because the listener is closing. */
        void dismiss();
    }

    /** The pending connections of one address, each collection oldest first. */
    private static final class Host {
        final Set<Pending> unread = new LinkedHashSet<>();
        final Set<Pending> started = new LinkedHashSet<>();

        /** Those of {@link #unread} that have sent data and wait for their turn. */
        final ArrayDeque<Pending> queued = new ArrayDeque<>();

        final int advantage;

        Host(boolean isMember) {
            this.advantage = isMember ? MEMBER_ADVANTAGE : 0;
        }

        int crowding() {
            return unread.size() + started.size() - advantage;
        }
    }

    /** Takes a slot, after evicting another connection if none is free. */
    void enter(Pending pending) {
        while (size >= max || !descriptors.tryAcquire()) {
            evictOne();
        }
        size++;
        hosts.computeIfAbsent(pending.from(), from -> new Host(members.contains(from)))
                .unread
                .add(pending);
    }

    /** Evicts a connection whose descriptor an authenticated client could use. Returns false if there is none. */
    boolean freeDescriptor() {
        boolean hasBorrowed = size > RESERVED;
        if (hasBorrowed) {
            evictOne();
        }
        return hasBorrowed;
    }

    private void evictOne() {
        Host host = Collections.max(hosts.values(), BY_CROWDING.thenComparing(h -> !h.unread.isEmpty()));
        Pending victim =
                (host.unread.isEmpty() ? host.started : host.unread).iterator().next();
        leave(victim);
        victim.evict();
    }

    /** Queues a connection that has sent data until {@link #nextQueued} returns it. */
    void enqueue(Pending pending) {
        Host host = hosts.get(pending.from());
        if (host != null && host.unread.contains(pending)) {
            host.queued.add(pending);
        }
    }

    /** Removes and returns the queued connection whose turn it is, or null if none is queued. */
    @Nullable Pending nextQueued() {
        int queued =
                hosts.values().stream().mapToInt(host -> host.queued.size()).sum();
        boolean isOverloaded = queued > max / 4;
        Host next = null;
        for (Host host : hosts.values()) {
            int order = next == null ? -1 : BY_CROWDING.compare(host, next);
            if (!host.queued.isEmpty() && (order < 0 || (order == 0 && isOverloaded))) {
                next = host;
            }
        }
        if (next == null) {
            return null;
        }
        return isOverloaded ? next.queued.removeLast() : next.queued.removeFirst();
    }

    /** Records that data has been read from the connection. */
    void onFirstBytes(Pending pending) {
        Host host = hosts.get(pending.from());
        if (host != null && host.unread.remove(pending)) {
            host.started.add(pending);
        }
    }

    /** Frees the connection's slot. Idempotent. */
    void leave(Pending pending) {
        Host host = hosts.get(pending.from());
        if (host == null) {
            return;
        }
        if (host.unread.remove(pending)) {
            host.queued.remove(pending);
        } else if (!host.started.remove(pending)) {
            return;
        }
        size--;
        descriptors.release();
        if (host.unread.isEmpty() && host.started.isEmpty()) {
            hosts.remove(pending.from());
        }
    }

    /** Closes all pending connections. */
    void clear() {
        List<Pending> all = hosts.values().stream()
                .flatMap(host -> Stream.concat(host.unread.stream(), host.started.stream()))
                .toList();
        all.forEach(this::leave);
        all.forEach(Pending::dismiss);
    }
}
