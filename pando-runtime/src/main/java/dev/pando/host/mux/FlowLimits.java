package dev.pando.host.mux;

/** The limits that both ends of a link rely on. They are part of the protocol. */
final class FlowLimits {
    /** A sender starts a packet on a channel only while less than this much credit is outstanding. */
    static final long CREDIT_BYTES = 4 << 20;

    /** A sender starts a chunked packet only while the unfinished ones on the link total less than this. */
    static final long CHUNKED_BYTES = 16 << 20;

    /** The estimated heap that a packet takes besides its frame's bytes. */
    private static final int PACKET_OVERHEAD_BYTES = 128;

    private FlowLimits() {}

    /** Returns what a packet with a frame of this length counts, in credit and in queues. */
    static long cost(int frameBytes) {
        return (long) frameBytes + PACKET_OVERHEAD_BYTES;
    }
}
