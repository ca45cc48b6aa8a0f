package dev.pando.transport.codec;

import dev.pando.core.entry.LogEntry;

/** Frame size limits, which are checked before memory is allocated for a frame. */
public final class FrameBound {
    /** The limit for a handshake frame, excluding the length field. */
    public static final int HANDSHAKE_BYTES = 4 << 10;

    /** The size of a batch, in addition to one entry of the maximum size. */
    public static final int BATCH_BYTES = 8 << 20;

    private FrameBound() {}

    /** Checks the length that a frame declares. */
    public static void check(int length, int maxBytes) throws WireFormatException {
        if (length < FrameCodec.HEADER_BYTES || length > maxBytes) {
            throw new WireFormatException("A frame declares a length of " + Integer.toUnsignedString(length)
                    + " bytes; from " + FrameCodec.HEADER_BYTES + " to " + maxBytes + " are allowed.");
        }
    }

    /**
     * Returns the limit on an open connection, excluding the length field. It fits a batch of {@value #BATCH_BYTES}
     * bytes plus one entry of the maximum size, including all headers.
     */
    public static int open(int maxEntryBytes) {
        return maxEntryBytes + LogEntry.HEADER_BYTES + BATCH_BYTES;
    }
}
