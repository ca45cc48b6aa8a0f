package dev.pando.lab.chaos;

import dev.pando.Entry;
import dev.pando.testkit.oracle.CommittedWrite;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log as one reader in a chaos run received it, from the first entry.
 *
 * @param reader the reader's name, for messages
 * @param entries the entries of all kinds, in the order received
 * @param failure why reading stopped early; null if all expected entries arrived
 */
record ObservedLog(
        String reader,
        List<CommittedWrite> entries,
        @Nullable String failure) {
    /** The value recorded for an entry that the cluster appended itself. */
    static final long NO_VALUE = 0;

    /** The value recorded for a payload that no client produces. */
    private static final long GARBLED = -1;

    /** Reduces an entry to its index, term and value. */
    static CommittedWrite of(Entry entry) {
        byte[] payload = entry.payload();
        long value = payload.length == Long.BYTES ? ByteBuffer.wrap(payload).getLong() : GARBLED;
        long ofClient = value == NO_VALUE ? GARBLED : value;
        return new CommittedWrite(entry.index(), entry.term(), entry.kind() == Entry.Kind.DATA ? ofClient : NO_VALUE);
    }

    /** The entries that clients appended. */
    List<CommittedWrite> appends() {
        return entries.stream().filter(entry -> entry.value() != NO_VALUE).toList();
    }
}
