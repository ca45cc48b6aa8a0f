package dev.pando.internal.argument;

import dev.pando.core.entry.LogEntry;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;

/**
 * Copies the bytes that a caller passes, so that the caller may reuse its array as soon as the call returns. A blocking
 * call needs that too, because its bytes may still be sent after a timeout or an interrupt. Stateless.
 */
public final class Payloads {
    private Payloads() {}

    /** Returns a copy, or the array itself if it is too large for any entry and will therefore be rejected. */
    public static byte[] copyOf(byte[] payload) {
        return payload.length > LogEntry.MAX_PAYLOAD_BYTES ? payload : payload.clone();
    }

    public static List<byte[]> copyOfAll(Collection<byte[]> payloads) {
        return payloads.stream().map(Payloads::copyOf).toList();
    }

    /** Copies a query that consists of bytes. A member passes any other query to its state machine as it is. */
    @SuppressWarnings("unchecked") // each copy has the type of its original
    public static <Q> Q copyOfQuery(Q query) {
        if (query instanceof byte[] bytes) {
            return (Q) bytes.clone();
        }
        if (query instanceof ByteBuffer buffer) {
            ByteBuffer copy = ByteBuffer.allocate(buffer.remaining()).order(buffer.order());
            return (Q) copy.put(buffer.duplicate()).flip();
        }
        return query;
    }
}
