package dev.pando.runtime.statemachine.instance;

import dev.pando.internal.format.Postponement;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A state machine can set a deadline, at which Pando calls its {@code onDeadline()}. If that call throws, the state
 * machine halts. An operator can then append a {@link Postponement} to the log, which makes the deadline due later, so
 * that commands are applied meanwhile.
 *
 * <p>This class holds the accepted postponements, which are part of every snapshot. Its times are <em>replicated
 * time</em>: the timestamps of log entries, which are the same on all members. The state machine loop changes the
 * postponements; any thread may read them.
 */
public final class PostponedDeadlines {
    /** For how long a request with the same delay counts as a retry. Requests carry no id that would decide it. */
    private static final long RETRY_WINDOW_MS = 60_000;

    /** The replicated time of the last applied entry. It is only for responses, and never decides what is applied. */
    private volatile long appliedTimeMs;

    /** By the index at which the deadline failed. They are few. Replaced on each change. */
    private volatile Map<Long, Accepted> byIndex = Map.of();

    /** @param timeMs the replicated time of the request's entry */
    private record Accepted(Postponement request, long timeMs) {
        long dueMs() {
            return timeMs + request.delayMs();
        }
    }

    public boolean contains(long index) {
        return byIndex.containsKey(index);
    }

    public void add(Postponement request, long timeMs) {
        Map<Long, Accepted> changed = new TreeMap<>(byIndex);
        changed.put(request.index(), new Accepted(request, timeMs));
        advanceTo(timeMs);
        byIndex = changed;
    }

    public void advanceTo(long timeMs) {
        if (timeMs > appliedTimeMs) {
            appliedTimeMs = timeMs;
        }
    }

    /** Returns whether a request repeats one that was just accepted. */
    public boolean isRetry(long index, long delayMs) {
        Accepted accepted = byIndex.get(index);
        return accepted != null
                && accepted.request().delayMs() == delayMs
                && appliedTimeMs - accepted.timeMs() < RETRY_WINDOW_MS;
    }

    /** Returns why the deadline at an index cannot be postponed again, or null if it was never postponed. */
    public @Nullable String whyNotAgain(long index) {
        Accepted accepted = byIndex.get(index);
        if (accepted == null) {
            return null;
        }
        String state = accepted.dueMs() <= appliedTimeMs
                ? "the postponement at entry " + index + " has ended."
                : "the deadline is already postponed " + until(accepted.dueMs()) + ", which cannot be changed.";
        return state + " If the state machine halts again, use the index of the new halt.";
    }

    /** Describes the postponement of a state machine's next deadline; empty if none is in force. */
    public String describe(int machine, long deadlineMs) {
        long dueMs = dueMs(machine, Long.MAX_VALUE, deadlineMs);
        if (dueMs == deadlineMs || dueMs <= appliedTimeMs) {
            return "";
        }
        return "A deadline that failed is postponed " + until(dueMs)
                + ", and later deadlines wait behind it. Without a fix, the state machine then halts again.";
    }

    private String until(long dueMs) {
        long remainingMs = dueMs - appliedTimeMs;
        long seconds = Math.max(1, (remainingMs + 999) / 1_000); // rounded up
        return "until about " + seconds + " s from now";
    }

    public void withdraw(long index) {
        Map<Long, Accepted> changed = new TreeMap<>(byIndex);
        changed.remove(index);
        byIndex = changed;
    }

    /**
     * Returns when a state machine's next deadline is due, after any postponement.
     *
     * @param index the entry that is being applied. Postponements of later entries do not count
     * @param deadlineMs the deadline that the state machine has set
     */
    long dueMs(int machine, long index, long deadlineMs) {
        long dueMs = deadlineMs;
        for (Accepted accepted : byIndex.values()) {
            Postponement request = accepted.request();
            boolean isInForce = request.machine() == machine && request.index() <= index;
            if (isInForce && deadlineMs <= request.deadlineMs()) {
                dueMs = Math.max(dueMs, accepted.dueMs());
            }
        }
        return dueMs;
    }

    /** Returns no bytes if there is no postponement, as below protocol level 4. */
    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(byIndex.size() * (Postponement.BYTES + Long.BYTES));
        for (Accepted accepted : byIndex.values()) {
            out.put(accepted.request().encode());
            out.putLong(accepted.timeMs());
        }
        return out.array();
    }

    /** Adds the postponements up to the end of the stream. */
    public void restore(DataInputStream in) throws IOException {
        byte[] encoded = in.readNBytes(Postponement.BYTES);
        while (encoded.length > 0) {
            Postponement request = Postponement.decode(ByteBuffer.wrap(encoded));
            if (request == null) {
                throw new IOException("The snapshot has an invalid record of a postponed deadline.");
            }
            long timeMs = in.readLong();
            add(request, timeMs);
            encoded = in.readNBytes(Postponement.BYTES);
        }
    }
}
