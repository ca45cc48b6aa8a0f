package dev.pando.internal.command;

import dev.pando.internal.limit.SharedBudget;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Admits asynchronous commands past the limits of one client or member. {@linkplain dev.pando.Codec#isUrgent Urgent}
 * commands, those of a {@linkplain dev.pando.Machine#withReserve handle with a reserve}, and those that are both each have
 * their own reserve, so a flood of one kind does not reject another. Thread-safe.
 */
public final class CommandReserves {
    /** The approximate memory of a pending command, in addition to its payload. */
    private static final int OVERHEAD_BYTES = 256;

    /** What a reserve holds even if other clients and members have used up the process's budget. */
    private static final long MIN_BYTES = 16 << 10;

    private static final long MAX_BYTES = 16 << 20;
    private static final int KINDS = 3;

    private static final List<SharedBudget> OF_PROCESS = Stream.generate(
                    () -> new SharedBudget(Runtime.getRuntime().maxMemory() / 32))
            .limit(KINDS)
            .toList();

    /** By kind. Guarded by this. */
    private final long[] heldBytes = new long[KINDS];

    /** Holds capacity for a command until its future completes. Returns false if it has no reserve, or a full one. */
    public boolean tryHold(InflightWindow.Item command, boolean hasReserve, CompletableFuture<?> result) {
        int kind = (hasReserve ? 2 : 0) + (command.isUrgent() ? 1 : 0) - 1;
        long bytes = (long) command.payload().length + OVERHEAD_BYTES;
        if (kind < 0 || !tryAdd(kind, bytes)) {
            return false;
        }
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> add(kind, -bytes));
        return true;
    }

    private synchronized boolean tryAdd(int kind, long bytes) {
        boolean fits = heldBytes[kind]
                < Math.max(MIN_BYTES, Math.min(MAX_BYTES, OF_PROCESS.get(kind).freeBytes()));
        if (fits) {
            add(kind, bytes);
        }
        return fits;
    }

    private synchronized void add(int kind, long bytes) {
        heldBytes[kind] += bytes;
        OF_PROCESS.get(kind).add(bytes);
    }
}
