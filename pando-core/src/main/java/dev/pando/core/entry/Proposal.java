package dev.pando.core.entry;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Consecutive entries that the leader is asked to append. They have no index or term yet.
 *
 * @param kind the kind of the entries
 * @param session their session, or 0 for none
 * @param sequence the first entry's sequence number within the session, from 1; 0 for none
 * @param machine the number of their state machine, up to 65,535; 0 for the raw log
 * @param payloads one per entry; the proposal takes ownership, so they must not change afterwards
 */
public record Proposal(EntryKind kind, long session, long sequence, int machine, List<byte[]> payloads) {
    private static final byte[] EMPTY = {};
    private static final int MAX_MACHINE = 0xffff;

    public Proposal {
        if (machine < 0 || machine > MAX_MACHINE) {
            throw new IllegalArgumentException("A state machine's number must be 0 to 65,535, not " + machine + ".");
        }
        for (byte[] payload : payloads) {
            if (payload.length > LogEntry.MAX_PAYLOAD_BYTES) {
                throw new IllegalArgumentException("A payload of " + payload.length + " bytes is larger than 64 MiB.");
            }
        }
    }

    /** A single entry. */
    public Proposal(EntryKind kind, long session, long sequence, int machine, byte[] payload) {
        this(kind, session, sequence, machine, List.of(payload));
    }

    /** Returns the entry that a new leader appends, with no payload and no session. */
    public static Proposal noop() {
        return new Proposal(EntryKind.NOOP, 0, 0, 0, EMPTY);
    }

    /** Payloads that belong to no session. */
    public static Proposal data(byte[]... payloads) {
        return new Proposal(EntryKind.DATA, 0, 0, 0, List.of(payloads));
    }

    /** An encoded configuration. */
    public static Proposal configuration(byte[] encoded) {
        return new Proposal(EntryKind.CONFIG, 0, 0, 0, encoded);
    }

    /** Returns the number of entries. */
    public int size() {
        return payloads.size();
    }

    /** Returns the sequence number of entry {@code i} within its session, or 0 for none. */
    long sequence(int i) {
        return sequence == 0 ? 0 : sequence + i;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Proposal that
                && kind == that.kind
                && session == that.session
                && sequence == that.sequence
                && machine == that.machine
                && Arrays.deepEquals(payloads.toArray(), that.payloads.toArray());
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(session ^ sequence) + Arrays.deepHashCode(payloads.toArray());
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s(session %x/%d, %d entries)", kind, session, sequence, size());
    }
}
