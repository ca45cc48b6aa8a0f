package dev.pando;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.Postponement;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;

/**
 * A committed log entry. Entries are immutable, and equal if all their bytes are equal.
 *
 * @param encoded the entry as it is stored in every member's log
 * @apiNote Application API.
 */
@SuppressWarnings("exports") // applications read an entry through its methods, and not through its internal component
public record Entry(LogEntry encoded) {

    /** The type of an entry. */
    public enum Kind {
        /** A payload appended by the application. */
        DATA,
        /** A membership change. */
        CONFIG,
        /**
         * The start of a leader's term, or a record of replicated time. With a {@link #session}, a session renewal by
         * an idle client; with a {@link #machine}, a timer of that state machine.
         */
        NOOP,
        /** The opening of a session. */
        SESSION
    }

    /** Returns the entry's log index. Indexes start at 1 and have no gaps. */
    public long index() {
        return encoded.index();
    }

    /** Returns the term of the leader that appended the entry. */
    public long term() {
        return encoded.term();
    }

    public Kind kind() {
        return kindOf(encoded.kind());
    }

    /**
     * Returns a copy of the appended payload or, for kinds other than {@link Kind#DATA}, of the entry's internal data.
     * {@link #payloadBuffer} avoids the copy.
     */
    public byte[] payload() {
        return encoded.payload();
    }

    /**
     * Returns the bytes of {@link #payload} without copying them, as a new read-only buffer at position 0. The buffer
     * stays valid, but keeping it, like keeping the entry, retains the memory of all entries that arrived with it.
     */
    public ByteBuffer payloadBuffer() {
        return encoded.payloadBuffer();
    }

    /**
     * Returns the entry's replicated time in milliseconds. It is the same on every member, never decreases, and is not
     * wall-clock time.
     */
    public long timeMs() {
        return encoded.timeMs();
    }

    /** Returns the id of the session in which the entry was appended, or 0 if there is none. */
    public long session() {
        return encoded.session();
    }

    /** Returns the entry's sequence number in its session, starting at 1 without gaps, or 0 if it has no session. */
    public long sequence() {
        return encoded.sequence();
    }

    /**
     * Returns the {@linkplain MachineType#id id} of the state machine that this entry is a command for, or 0 if none.
     */
    public int machine() {
        return encoded.machine();
    }

    /**
     * Describes an entry that Pando wrote for its state machines: a timer, a skip request, or the record of a rejected
     * command. The text is for people, and may change. Empty for all other entries.
     */
    public Optional<String> note() {
        if (kind() == Kind.NOOP && machine() != 0) {
            String subject = payload().length == 0 ? "timer" : "checksum of the migrations";
            return Optional.of(subject + " of state machine " + machine());
        }
        if (kind() != Kind.DATA || machine() != OperatorEntries.MACHINE) {
            return Optional.empty();
        }
        ByteBuffer payload = payloadBuffer();
        Postponement postponement = Postponement.decode(payload);
        if (postponement != null) {
            return Optional.of("request to postpone the deadline at entry " + postponement.index() + " by "
                    + postponement.delayMs() + " ms");
        }
        long skipped = OperatorEntries.skippedIndex(payload);
        return Optional.of(
                skipped != 0
                        ? "request to skip entry " + skipped
                        : "rejected command: " + OperatorEntries.reason(payload));
    }

    /** Returns a read-only view of the whole encoded entry. The bytes are the same on every member. */
    public ByteBuffer record() {
        return encoded.record();
    }

    private static Kind kindOf(EntryKind kind) {
        return switch (kind) {
            case DATA -> Kind.DATA;
            case CONFIG -> Kind.CONFIG;
            case NOOP -> Kind.NOOP;
            case SESSION -> Kind.SESSION;
        };
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "Entry[index=%d, term=%d, kind=%s, %d bytes]",
                index(),
                term(),
                kind(),
                encoded.payloadLength());
    }
}
