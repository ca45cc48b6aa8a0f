package dev.pando.transport.testing;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;

/**
 * The bandwidth limit of one {@link Link}. Connections take turns in slices, so they share the link as TCP flows do: a
 * large frame delays the later frames of its own connection, and hardly those of another.
 */
final class Bandwidth {
    private static final int SLICES_PER_SECOND = 100;
    private static final int MIN_SLICE_BYTES = 512;

    private final Scheduler scheduler;
    private final BooleanSupplier isCut;

    /** The pipes with bytes to transmit, in the order of their turns. */
    private final Deque<Pipe> waiting = new ArrayDeque<>();

    /** 0 for no limit. */
    private long bytesPerSecond;

    private boolean isTransmitting;

    Bandwidth(Scheduler scheduler, BooleanSupplier isCut) {
        this.scheduler = scheduler;
        this.isCut = isCut;
    }

    void limit(long rate) {
        bytesPerSecond = rate;
    }

    boolean isLimited() {
        return bytesPerSecond > 0;
    }

    /** Gives the pipe turns until it has transmitted everything. */
    void enqueue(Pipe pipe) {
        if (!waiting.contains(pipe)) {
            waiting.add(pipe);
        }
        proceed();
    }

    /** Starts the next slice, unless one is being transmitted or the link is cut. */
    void proceed() {
        if (isTransmitting || waiting.isEmpty() || isCut.getAsBoolean()) {
            return;
        }
        isTransmitting = true;
        Pipe pipe = waiting.remove();
        long slice = isLimited() ? Math.max(MIN_SLICE_BYTES, bytesPerSecond / SLICES_PER_SECOND) : Long.MAX_VALUE;
        long bytes = Math.min(slice, pipe.unsentBytes());
        scheduler.schedule(isLimited() ? bytes * 1_000_000_000 / bytesPerSecond : 0, () -> {
            isTransmitting = false;
            if (pipe.transmit(bytes)) {
                enqueue(pipe);
            } else {
                proceed();
            }
        });
    }
}
