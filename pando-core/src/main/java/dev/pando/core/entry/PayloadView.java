package dev.pando.core.entry;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Exposes entry payloads one at a time without copying them. It reuses one buffer for all records in the same array,
 * because a buffer per entry would be a sixth of the garbage that an entry produces. Not thread-safe.
 */
public final class PayloadView {
    private static final byte[] NO_BYTES = {};

    /** A placeholder that is never returned. */
    private static final ByteBuffer NO_BUFFER = ByteBuffer.wrap(NO_BYTES);

    private byte[] bytes = NO_BYTES;
    private ByteBuffer buffer = NO_BUFFER;

    /** Creates an empty view. */
    public PayloadView() {}

    /**
     * Returns the payload of the entry at a position of a run, between the position and limit of a read-only buffer.
     * The buffer is valid only until the next call.
     */
    @SuppressWarnings("ReferenceEquality")
    public ByteBuffer of(EntryRun run, int position) {
        if (run.first().bytes() != bytes) {
            bytes = run.first().bytes();
            buffer = ByteBuffer.wrap(bytes).asReadOnlyBuffer();
        }
        int offset = run.first().offset() + position;
        return buffer.limit(offset + run.lengthAt(position))
                .position(offset + LogEntry.HEADER_BYTES)
                .order(ByteOrder.BIG_ENDIAN);
    }

    /** Releases the reference to the last entry. */
    public void clear() {
        bytes = NO_BYTES;
        buffer = NO_BUFFER;
    }
}
