package dev.pando.testkit.oracle;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the invocations and responses of client operations in the order in which they happen. {@link Linearizability}
 * and {@link LogOrder} check the recorded history. Not thread-safe.
 *
 * <p>Record events as they happen; time must never go backwards. Events in the same nanosecond are ordered as they were
 * recorded.
 *
 * <p>A client is one session: the unit that guarantees the order of its own writes. It may have several calls pending
 * at once. A new session counts as a new client.
 *
 * @apiNote Application API.
 */
public final class History {
    /** Indexed by call id. */
    private final List<Call> calls = new ArrayList<>();

    /** Maps each value to the id of the write or compare-and-set that stores it. */
    private final Map<Long, Long> writes = new HashMap<>();

    private long nowNanos = Long.MIN_VALUE;

    /** The order number of the next event. Only increases. */
    private int order;

    private int completed;
    private int failed;

    /** Creates an empty history. */
    public History() {}

    /** Records an invocation and returns the call's id. The outcome is unknown until one is recorded. */
    public long invoke(int client, Operation operation, long atNanos) {
        long id = calls.size();
        if (!operation.isReadOnly()) {
            register(operation.value(), id);
        }
        advance(atNanos);
        calls.add(new Call(id, client, operation, atNanos, order++, Outcome.UNKNOWN));
        return id;
    }

    private void register(long value, long id) {
        if (value == Operation.ABSENT) {
            throw new IllegalArgumentException(
                    "The value " + Operation.ABSENT + " is reserved for an absent key and cannot be written.");
        }
        Long earlier = writes.putIfAbsent(value, id);
        if (earlier != null) {
            throw new IllegalArgumentException(
                    "Values must be unique, but " + value + " is already used by " + call(earlier) + ".");
        }
    }

    /**
     * Records that the call took effect and that the client received a result. May follow {@link #unknown} if the
     * response arrives late.
     */
    public void completed(long id, long atNanos, Result result) {
        Call call = open(id);
        if (!call.operation().accepts(result)) {
            throw new IllegalArgumentException(call + " cannot have the result \"" + result + "\".");
        }
        advance(atNanos);
        calls.set((int) id, call.with(new Outcome.Completed(result, atNanos, order++)));
        completed++;
    }

    /**
     * Records that the call did not take effect and never will. Also use this for a compare-and-set that did not match
     * when the key's actual value is unknown.
     */
    public void failed(long id) {
        calls.set((int) id, open(id).with(Outcome.FAILED));
        failed++;
    }

    /** Records that the client gave up. The call may take effect at any time after its invocation, or never. */
    public void unknown(long id) {
        open(id);
    }

    private Call open(long id) {
        Call call = call(id);
        if (!(call.outcome() instanceof Outcome.Unknown)) {
            throw new IllegalStateException("The outcome of " + call + " has already been recorded.");
        }
        return call;
    }

    private void advance(long atNanos) {
        if (atNanos < nowNanos) {
            throw new IllegalArgumentException("Time goes backwards, from " + nowNanos + " to " + atNanos + " ns.");
        }
        nowNanos = atNanos;
    }

    /** Returns a view of all calls, in invocation order. */
    public List<Call> calls() {
        return Collections.unmodifiableList(calls);
    }

    /** Returns the call with this id. Throws {@link IndexOutOfBoundsException} if there is none. */
    public Call call(long id) {
        return calls.get(Math.toIntExact(id));
    }

    /** Returns the write or compare-and-set that stores this value, or null if there is none. */
    public @Nullable Call writeOf(long value) {
        Long id = writes.get(value);
        return id == null ? null : call(id);
    }

    /** Returns the number of calls that received a result. */
    public int completedCalls() {
        return completed;
    }

    /** Returns the number of calls that definitely did not take effect. */
    public int failedCalls() {
        return failed;
    }

    /** Returns the number of calls whose outcome is unknown. */
    public int unknownCalls() {
        return calls.size() - completed - failed;
    }
}
