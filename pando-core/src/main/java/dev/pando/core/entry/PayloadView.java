package dev.pando.core.entry;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Shows the payloads of entries, one after the other, as they stand in their records: by one buffer for all that came together, since one for
 * each would be a sixth of all that an entry leaves to the garbage collector. Not thread-safe.
 */
public final class PayloadView {
    private static final byte[] NOTHING = {};

    /** Never given out. */
    private static final ByteBuffer NO_BUFFER = ByteBuffer.wrap(NOTHING);

    private byte[] bytes = NOTHING;
    private ByteBuffer buffer = NO_BUFFER;

    /** Shows nothing yet. */
    public PayloadView() {}

    /** Of the entry at a position of a run. Read-only, from its position to its limit; shows the next payload after the next call. */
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

    /** Holds on to no entry any more. */
    public void clear() {
        bytes = NOTHING;
        buffer = NO_BUFFER;
    }
}
