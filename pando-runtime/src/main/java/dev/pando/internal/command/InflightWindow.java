package dev.pando.internal.command;

import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Append.Timeouts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The unacknowledged appends of one client session (§6.3). It numbers them, packs them into packets and keeps them for
 * retries. An append gets one sequence number and is always sent under it, which lets the leader drop duplicates. Runs
 * on the event loop of the client or member that sends the appends.
 */
public final class InflightWindow<T extends InflightWindow.Item> {
    /** Bounds the initial capacity of a packet's payload list. Only packets of small entries exceed it. */
    private static final int MAX_INITIAL_PAYLOADS = 2048;

    private static final int INITIAL_SLOTS = 16;

    private final int maxPacketBytes;
    private final BooleanSupplier hasCapacity;

    /** The appends from {@link #first} to {@link #end}; null once acknowledged. The length is a power of two. */
    private @Nullable Object[] ring = new @Nullable Object[INITIAL_SLOTS];

    // Sequence numbers: the oldest unacknowledged one, the next to send, the next to assign. first <= cursor <= end.
    private long first = 1;
    private long cursor = 1;
    private long end = 1;

    /** Appends from this sequence number on are neither sent nor numbered. */
    private long limit = Long.MAX_VALUE;

    private long bytes;

    /** An append. Its payload must not change while it is in the window. */
    public interface Item {
        byte[] payload();

        /** The id of the command's state machine, or 0 for a raw append. */
        int machine();

        /** The name and kind of the command's state machine, or null if they are not stated. */
        default Packet.@Nullable MachineRef target() {
            return null;
        }

        /** See {@link dev.pando.Codec#isUrgent}. */
        default boolean isUrgent() {
            return false;
        }

        /** Whether a member has denied access. The append is then sent as one of the {@link Placeholders}. */
        default boolean isDenied() {
            return false;
        }

        /** Identifies the thread that submitted the command. Two threads may have the same value. */
        default int caller() {
            return 0;
        }

        /** Returns null unless this is a service's command. */
        default @Nullable CallTimes times() {
            return null;
        }

        /** Marks the append as sent. Returns false if it was withdrawn and must not get a sequence number. */
        boolean markSent();
    }

    /** @param hasCapacity whether the next queued append may enter the window */
    public InflightWindow(int maxPacketBytes, BooleanSupplier hasCapacity) {
        this.maxPacketBytes = maxPacketBytes;
        this.hasCapacity = hasCapacity;
    }

    public boolean isEmpty() {
        return first == end;
    }

    /** The number of appends from the oldest unacknowledged one on, including later ones that are acknowledged. */
    public int size() {
        return (int) (end - first);
    }

    /** The payload bytes of the unacknowledged appends. */
    public long bytes() {
        return bytes;
    }

    public long first() {
        return first;
    }

    /** Returns the append, or null if no unacknowledged append has this sequence number. */
    @SuppressWarnings("unchecked") // the ring holds only T
    public @Nullable T get(long sequence) {
        return sequence >= first && sequence < end ? (T) ring[slot(sequence, ring)] : null;
    }

    /** Removes and returns an append that was acknowledged, and slides the window past all that were. */
    public T remove(long sequence) {
        T append = get(sequence);
        if (append == null) {
            throw new IllegalArgumentException("Sequence number " + sequence + " is not unacknowledged in the window ["
                    + first + ", " + end + ").");
        }
        ring[slot(sequence, ring)] = null;
        bytes -= append.payload().length;
        while (first < end && ring[slot(first, ring)] == null) {
            first++;
        }
        cursor = Math.max(cursor, first);
        return append;
    }

    /** Empties the window for a new session, which numbers from 1. Returns the unacknowledged appends, in order. */
    public List<T> reset() {
        List<T> unacknowledged = new ArrayList<>();
        while (!isEmpty()) {
            unacknowledged.add(remove(first));
        }
        first = 1;
        cursor = 1;
        end = 1;
        limit = Long.MAX_VALUE;
        return unacknowledged;
    }

    /** Stops sending the appends from this sequence number on, until the next call or {@link #reset}. */
    public void sendOnlyBefore(long sequence) {
        limit = sequence;
    }

    /** Causes all unacknowledged appends to be sent again. */
    public void rewind() {
        cursor = first;
    }

    /**
     * Builds the next packet, or returns null if there is nothing to send. Retries come first, then appends from the
     * queue. A packet's payloads have consecutive sequence numbers and have the same target. They are offered
     * again until {@link #sent} is called.
     */
    public Packet.@Nullable Append nextPacket(long session, long openedIndex, Queue<T> queue) {
        while (cursor < end && get(cursor) == null) {
            cursor++;
        }
        T append = getOrAssign(cursor, queue);
        if (append == null) {
            return null;
        }
        int machine = append.machine();
        Packet.MachineRef target = append.target();
        boolean isDenied = append.isDenied();
        List<byte[]> payloads = new ArrayList<>((int) Math.min(MAX_INITIAL_PAYLOADS, end - cursor + queue.size()));
        long packetBytes = 0;
        while (append != null && append.machine() == machine && Objects.equals(append.target(), target)) {
            byte[] payload = append.payload();
            packetBytes += payload.length;
            if (append.isDenied() != isDenied || !isValidPacketSize(payloads.size() + 1, packetBytes, maxPacketBytes)) {
                break;
            }
            payloads.add(payload);
            append = getOrAssign(cursor + payloads.size(), queue);
        }
        Packet.Append packet = new Packet.Append(
                session, openedIndex, cursor, false, machine, payloads, target, timeoutsFromCursor(payloads.size()));
        return isDenied ? Placeholders.replacing(packet) : packet;
    }

    /** Returns null if no caller of the next appends, which all have one target, has stated a timeout or given up. */
    private @Nullable Timeouts timeoutsFromCursor(int count) {
        if (Objects.requireNonNull(get(cursor)).times() == null) {
            return null;
        }
        List<Integer> remainingMs = new ArrayList<>(count);
        for (long sequence = cursor; sequence < cursor + count; sequence++) {
            CallTimes times = Objects.requireNonNull(get(sequence)).times();
            remainingMs.add(times == null ? Timeouts.NONE : times.remainingMs());
        }
        return Collections.min(remainingMs) == Timeouts.NONE ? null : new Timeouts(cursor, remainingMs);
    }

    /** Whether a packet may hold so many payloads of this total size. A single payload may exceed the limit. */
    public static boolean isValidPacketSize(int payloads, long bytes, int maxBytes) {
        return payloads == 1 || bytes <= maxBytes;
    }

    /** Records that the packet from {@link #nextPacket} was sent. Returns the sequence number that follows it. */
    public long sent(Packet.Append packet) {
        cursor = packet.firstSequence() + packet.payloads().size();
        return cursor;
    }

    /** Like {@link #get}, but assigns the next unused sequence number to a queued append, if capacity allows. */
    private @Nullable T getOrAssign(long sequence, Queue<T> queue) {
        if (sequence >= limit) {
            return null;
        } else if (sequence < end) {
            return get(sequence);
        }
        while (!queue.isEmpty() && hasCapacity.getAsBoolean()) {
            T append = queue.remove();
            if (append.markSent()) {
                if (size() == ring.length) {
                    grow();
                }
                ring[slot(end++, ring)] = append;
                bytes += append.payload().length;
                return append;
            }
        }
        return null;
    }

    /** Returns an empty window to its initial size. */
    public void trim() {
        if (isEmpty() && ring.length > INITIAL_SLOTS) {
            ring = new @Nullable Object[INITIAL_SLOTS];
        }
    }

    private void grow() {
        @Nullable Object[] larger = new @Nullable Object[2 * ring.length];
        for (long sequence = first; sequence < end; sequence++) {
            larger[slot(sequence, larger)] = ring[slot(sequence, ring)];
        }
        ring = larger;
    }

    private static int slot(long sequence, @Nullable Object[] ring) {
        return (int) sequence & (ring.length - 1);
    }
}
