package dev.pando.cli.lab.chaos;

import dev.pando.Entry;
import dev.pando.testkit.oracle.CommittedWrite;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log as somebody was given it, from its beginning.
 *
 * @param who for people
 * @param entries of all kinds, in the order in which they came
 * @param failure why no more came; null if all did that was waited for
 */
record ObservedLog(
        String who, List<CommittedWrite> entries, @Nullable String failure) {
    /** As the value of an entry that the cluster has appended by itself. */
    static final long NO_VALUE = 0;

    /** As the value of a payload that no client makes. */
    private static final long GARBLED = -1;

    /** What is kept of an entry. */
    static CommittedWrite of(Entry entry) {
        byte[] payload = entry.payload();
        long value = payload.length == Long.BYTES ? ByteBuffer.wrap(payload).getLong() : GARBLED;
        long ofClient = value == NO_VALUE ? GARBLED : value;
        return new CommittedWrite(entry.index(), entry.term(), entry.kind() == Entry.Kind.DATA ? ofClient : NO_VALUE);
    }

    /** What clients have appended. */
    List<CommittedWrite> appends() {
        return entries.stream().filter(entry -> entry.value() != NO_VALUE).toList();
    }
}
