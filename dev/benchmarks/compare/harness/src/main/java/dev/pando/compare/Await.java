package dev.pando.compare;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for conditions that can only be polled. */
final class Await {
    private Await() {}

    /** Returns whether the condition became true in time. */
    static boolean holds(Duration within, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + within.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            Thread.sleep(1);
        }
        return true;
    }

    /** @throws IllegalStateException if the condition does not become true in time */
    static void until(String what, Duration within, BooleanSupplier condition) throws InterruptedException {
        if (!holds(within, condition)) {
            throw new IllegalStateException("Timed out after " + within.toSeconds() + " s waiting for " + what + ".");
        }
    }
}
