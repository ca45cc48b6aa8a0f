package dev.pando.testkit.inprocess;

import dev.pando.transport.Address;
import dev.pando.transport.Transport;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A network of named hosts in one JVM, which opens no sockets and can be partitioned. Packets are encoded as they are
 * for TCP, so the two ends share no objects. The network itself holds no resources: each transport ends its threads
 * when it is closed. Thread-safe.
 *
 * @apiNote Application API.
 */
public final class InProcessNetwork {
    /** Guards the state of the network, its transports and their connections. Never held while a handler runs. */
    final ReentrantLock lock = new ReentrantLock();

    final Map<Address, InProcessListener> listeners = new HashMap<>();

    /** The connection ends whose handlers may still receive packets. */
    final Set<InProcessConnection> connections = new LinkedHashSet<>();

    private final Set<Link> partitioned = new HashSet<>();

    private record Link(String from, String to) {}

    /** Creates a network without partitions. */
    public InProcessNetwork() {}

    /**
     * Creates a transport on a host. It listens on {@code host:PORT}, and reaches the other transports of this network.
     * A host may have several transports.
     *
     * @param host any name that is valid in an address; it is never resolved
     * @throws IllegalArgumentException if the name is empty or invalid
     */
    public Transport transport(String host) {
        if (new Address(host, 0).host().isEmpty()) {
            throw new IllegalArgumentException("The host name is empty. Give a name such as 'a'.");
        }
        return new InProcessTransport(this, host);
    }

    /**
     * Separates two groups of hosts until {@link #heal}, in addition to earlier partitions. Connections between the
     * groups break immediately and lose their undelivered packets, and new ones fail. Other hosts reach both groups.
     *
     * @throws IllegalArgumentException if a host is in both groups
     */
    public void partition(Collection<String> some, Collection<String> others) {
        Set<Link> links = new HashSet<>();
        for (String one : List.copyOf(some)) {
            for (String other : List.copyOf(others)) {
                if (one.equals(other)) {
                    throw new IllegalArgumentException(
                            "The host '" + one + "' is on both sides of the partition. List it on one side only.");
                }
                links.add(new Link(one, other));
                links.add(new Link(other, one));
            }
        }
        lock.lock();
        try {
            partitioned.addAll(links);
            List.copyOf(connections).forEach(InProcessConnection::breakIfPartitioned);
        } finally {
            lock.unlock();
        }
    }

    /** Removes all partitions. Members and clients reconnect by themselves. */
    public void heal() {
        lock.lock();
        try {
            partitioned.clear();
        } finally {
            lock.unlock();
        }
    }

    /** The caller holds the lock. */
    boolean isPartitioned(String from, String to) {
        return partitioned.contains(new Link(from, to));
    }
}
