package dev.pando.transport.testing;

import dev.pando.transport.Packet;

/**
 * Faults injected into Raft messages ({@link dev.pando.core.message.Message}), which the Raft core must tolerate. Other
 * packets arrive in order and once unless their connection is lost, as with TCP.
 *
 * @param lostPerMille how many of 1,000 messages are dropped
 * @param repeatedPerMille how many of 1,000 arrive a second time, late
 * @param latePerMille how many of 1,000 are overtaken by later packets
 * @param slowness the factor applied to the delay of every packet, Raft message or not; 1 for none
 */
public record PacketFaults(int lostPerMille, int repeatedPerMille, int latePerMille, int slowness) {
    /** No faults. */
    public static final PacketFaults NONE = new PacketFaults(0, 0, 0, 1);

    /** The delay of a late packet, as a multiple of the normal delay. */
    static final int LATENESS = 20;

    static boolean appliesTo(Packet packet) {
        return packet instanceof Packet.Raft;
    }
}
