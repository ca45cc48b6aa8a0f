package dev.pando.transport.testing;

import dev.pando.transport.Packet;

/** Observes the packets on a network. */
public interface NetworkTap {
    /**
     * Called when a packet is sent.
     *
     * @return a number for the packet, which is passed to {@link #arrived}
     */
    long sent(String fromHost, String toHost, Packet packet);

    /** Called when a packet is delivered. Never called for a lost packet. */
    void arrived(long number);
}
