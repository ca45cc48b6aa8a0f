package dev.pando.client.append;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the appends that have a sequence number and are not known to be committed. It holds up to
 * {@link #CAPACITY} appends, numbered from {@code first} (inclusive) to {@code end} (exclusive).
 */
final class InflightWindow {
    /** Equals the number of a session's latest sequence numbers whose log positions every member remembers. */
    static final int CAPACITY = 1024;

    private final @Nullable ClientAppend[] ring = new @Nullable ClientAppend[CAPACITY];

    /** For each packet in flight, the sequence number after its last append. */
    private final ArrayDeque<Long> packetEnds = new ArrayDeque<>();

    private long first = 1;
    private long end = 1;

    /** The next sequence number to send, between first and end. */
    private long cursor = 1;

    boolean isEmpty() {
        return first == end;
    }

    boolean isFull() {
        return end - first == CAPACITY;
    }

    long first() {
        return first;
    }

    long end() {
        return end;
    }

    long cursor() {
        return cursor;
    }

    /** Returns the number of packets that were sent and are not fully acknowledged. */
    int packetsInFlight() {
        return packetEnds.size();
    }

    /** Adds an append under the next sequence number. */
    void add(ClientAppend append) {
        if (isFull()) {
            throw new IllegalStateException("The window is full: " + first + " to " + end + ".");
        }
        ring[slot(end)] = append;
        end++;
    }

    /** Returns the append, or null if it is already known to be committed while an earlier one is not. */
    @Nullable ClientAppend get(long sequence) {
        return ring[slot(checked(sequence))];
    }

    /** Records that a packet was sent with the appends before this sequence number. */
    void sentUpTo(long newCursor) {
        cursor = newCursor;
        packetEnds.add(newCursor);
    }

    /** Advances the cursor past appends that need not be sent. */
    void skipTo(long newCursor) {
        cursor = newCursor;
    }

    /** Rewinds the cursor so that all unacknowledged appends are sent again. */
    void rewind() {
        cursor = first;
        packetEnds.clear();
    }

    /**
     * Removes and returns a committed append, or returns null if it was already removed.
     *
     * @param sequence a sequence number within the window
     */
    @Nullable ClientAppend take(long sequence) {
        int slot = slot(checked(sequence));
        ClientAppend taken = ring[slot];
        ring[slot] = null;
        return taken;
    }

    /** Slides the window to the first append that is not known to be committed. */
    void advance() {
        while (first < end && ring[slot(first)] == null) {
            first++;
        }
        cursor = Math.max(cursor, first);
        while (!packetEnds.isEmpty() && packetEnds.getFirst() <= first) {
            packetEnds.removeFirst();
        }
    }

    private long checked(long sequence) {
        if (sequence < first || sequence >= end) {
            throw new IllegalArgumentException(
                    "Sequence number " + sequence + " is outside the window [" + first + ", " + end + ").");
        }
        return sequence;
    }

    private static int slot(long sequence) {
        return (int) (sequence % CAPACITY);
    }
}
