package dev.pando.internal.command;

import dev.pando.internal.limit.SharedBudget;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A client or member limits its pending commands, and rejects further asynchronous ones as overloaded. Some commands
 * must get through even then. A <em>reserve</em> is extra memory for such commands, outside that limit.
 *
 * <p>There are three reserves, so that a flood of one kind of command does not cause another kind to be rejected: one
 * for {@linkplain dev.pando.Codec#isUrgent urgent} commands, one for the commands of a
 * {@linkplain dev.pando.Machine#withReserve handle with a reserve}, and one for commands that are both. Each client or
 * member has its own three, which draw on three budgets of the whole process. Thread-safe.
 *
 * <p>Each reserve of a client or member holds up to 1/64 of the heap, and at most 16 MiB.
 */
public final class CommandReserves {
    /** The approximate memory of a pending command, in addition to its payload. */
    private static final int OVERHEAD_BYTES = 256;

    /** What a reserve holds even if other clients and members have used up the process's budget. */
    private static final long MIN_BYTES = 16 << 10;

    private static final long MAX_BYTES = 16 << 20;

    // The kinds of reserve, which are indexes into PROCESS_BUDGETS and heldBytes.
    private static final int URGENT = 0;
    private static final int HANDLE = 1;
    private static final int URGENT_AND_HANDLE = 2;
    private static final int KINDS = 3;

    /** Each budget of the process is the heap's size divided by this. */
    private static final int HEAP_DIVISOR = 32;

    private static final List<SharedBudget> PROCESS_BUDGETS = Stream.generate(
                    () -> new SharedBudget(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR))
            .limit(KINDS)
            .toList();

    /** By kind. Guarded by this. */
    private final long[] heldBytes = new long[KINDS];

    /**
     * Holds space in a command's reserve until its result completes.
     *
     * @param hasReserve whether the command was submitted through a handle with a reserve
     * @return false if the command may use no reserve, or its reserve is full. The usual limit then applies
     */
    public boolean tryHold(InflightWindow.Item command, boolean hasReserve, CompletableFuture<?> result) {
        boolean isUrgent = command.isUrgent();
        if (!isUrgent && !hasReserve) {
            return false;
        }
        int kind = kindOf(isUrgent, hasReserve);
        long bytes = (long) command.payload().length + OVERHEAD_BYTES;
        boolean isHeld = tryAdd(kind, bytes);
        if (isHeld) {
            CompletableFuture<?> unused = result.whenComplete((value, failure) -> add(kind, -bytes));
        }
        return isHeld;
    }

    private static int kindOf(boolean isUrgent, boolean hasReserve) {
        if (isUrgent && hasReserve) {
            return URGENT_AND_HANDLE;
        }
        return isUrgent ? URGENT : HANDLE;
    }

    private synchronized boolean tryAdd(int kind, long bytes) {
        long freeInProcessBytes = PROCESS_BUDGETS.get(kind).freeBytes();
        long limitBytes = Math.max(MIN_BYTES, Math.min(MAX_BYTES, freeInProcessBytes));
        boolean fits = heldBytes[kind] < limitBytes;
        if (fits) {
            add(kind, bytes);
        }
        return fits;
    }

    private synchronized void add(int kind, long bytes) {
        heldBytes[kind] += bytes;
        PROCESS_BUDGETS.get(kind).add(bytes);
    }
}
