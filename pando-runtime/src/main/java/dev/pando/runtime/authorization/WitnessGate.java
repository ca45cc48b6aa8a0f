package dev.pando.runtime.authorization;

import dev.pando.transport.Packet;

/**
 * Decides which of a client's requests a witness handles. A witness votes and stores the log, but serves no
 * application. For the other requests, {@code ClientRedirects} sends the client to a full member. Stateless.
 *
 * <p>A witness does not forward admin operations either. The leader trusts what a member forwards, so a witness without
 * the application's access policy would be a way around that policy.
 */
public final class WitnessGate {
    public static final String REASON =
            "is a witness, which serves no application. The request needs a running full member.";

    private WitnessGate() {}

    /** Returns whether a witness handles a client's packet, which then still needs its role. */
    public static boolean serves(Packet packet) {
        return packet instanceof Packet.Status
                || packet instanceof Packet.ReadIndex
                || packet instanceof Packet.Leave
                || packet instanceof Packet.Compact;
    }
}
