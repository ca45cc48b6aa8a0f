package dev.pando.transport.testing;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic in-memory network. Everything happens in scheduler tasks, never within a call, and all randomness
 * comes from the given source, so the same seed and calls give the same run. Packets pass through the real codec.
 *
 * <p>It behaves like TCP: packets arrive in order and once, or the connection is lost. While a link is cut, packets
 * wait; if it stays cut beyond the peer timeout, the receiving side closes the connection.
 *
 * <p>Not thread-safe.
 */
public final class MemoryNetwork {
    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final MemoryOptions options;
    private final Map<String, MemoryTransport> transports = new LinkedHashMap<>();
    private final Map<Way, Link> links = new LinkedHashMap<>();

    private PacketFaults packetFaults = PacketFaults.NONE;
    private @Nullable NetworkTap tap;

    private record Way(String from, String to) {}

    public MemoryNetwork(Scheduler scheduler, RandomGenerator random) {
        this(scheduler, random, MemoryOptions.defaults());
    }

    public MemoryNetwork(Scheduler scheduler, RandomGenerator random, MemoryOptions options) {
        this.scheduler = scheduler;
        this.random = random;
        this.options = options;
    }

    /**
     * Creates the transport for a process on this host. It replaces any earlier transport of the host, which must have
     * been closed or have crashed.
     *
     * @param host any valid host; addresses with this host or an empty one are local to the transport
     */
    public MemoryTransport transport(String host) {
        MemoryTransport earlier = transports.get(host);
        if (earlier != null && !earlier.isClosed()) {
            throw new IllegalStateException("The host " + host + " already has a transport.");
        }
        MemoryTransport transport = new MemoryTransport(this, host);
        transports.put(host, transport);
        return transport;
    }

    /** Sets the delay range from one host to the other. Packets in flight keep their delay. */
    public void delays(String from, String to, long minNanos, long maxNanos) {
        link(from, to).delays(minNanos, maxNanos);
    }

    /**
     * Limits the bandwidth from one host to the other, which their connections share. Frames that are partly
     * transmitted continue at the new rate.
     *
     * @param bytesPerSecond 0 for no limit
     */
    public void bandwidth(String from, String to, long bytesPerSecond) {
        link(from, to).bandwidth().limit(bytesPerSecond);
    }

    /** Blocks traffic from one host to the other. The opposite direction is a separate link. */
    public void cut(String from, String to) {
        link(from, to).cut();
    }

    public boolean isCut(String from, String to) {
        return link(from, to).isCut();
    }

    /** Blocks traffic in both directions between two hosts. */
    public void cutBoth(String a, String b) {
        cut(a, b);
        cut(b, a);
    }

    /** Restores a link and delivers the waiting packets. */
    public void heal(String from, String to) {
        link(from, to).heal();
    }

    /** Heals all links. */
    public void healAll() {
        List.copyOf(links.values()).forEach(Link::heal);
    }

    /** Breaks all connections between two hosts. Both sides see them as lost, and packets in flight are dropped. */
    public void breakConnections(String a, String b) {
        MemoryTransport transport = transports.get(a);
        if (transport != null) {
            transport.breakConnections(b);
        }
    }

    /**
     * Starts or stops resetting connections between two hosts, as a firewall or a proxy may. Open connections break and
     * new ones are refused, so each host sees what it would see if the other's process had ended.
     */
    public void resetConnections(String a, String b, boolean isResetting) {
        link(a, b).refuse(isResetting);
        link(b, a).refuse(isResetting);
        if (isResetting) {
            breakConnections(a, b);
        }
    }

    /** Sets the faults to inject into packets from now on. */
    public void packetFaults(PacketFaults faults) {
        packetFaults = faults;
    }

    /** Sets the tap that observes every packet from now on. */
    public void tap(NetworkTap seeing) {
        tap = seeing;
    }

    /** Returns the bytes in flight. */
    public long queuedBytes() {
        return transports.values().stream()
                .mapToLong(MemoryTransport::queuedBytes)
                .sum();
    }

    PacketFaults packetFaults() {
        return packetFaults;
    }

    RandomGenerator random() {
        return random;
    }

    @Nullable NetworkTap tap() {
        return tap;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    MemoryOptions options() {
        return options;
    }

    @Nullable MemoryTransport find(String host) {
        return transports.get(host);
    }

    Link link(String from, String to) {
        return links.computeIfAbsent(
                new Way(from, to),
                way -> new Link(scheduler, random, options.minDelayNanos(), options.maxDelayNanos()));
    }
}
