package dev.pando.internal.service;

import dev.pando.Member;
import java.util.function.Supplier;

/**
 * Interrupts a member's start when the JVM shuts down. Spring's shutdown hook waits for the context's refresh to end, so
 * a start that waits for peers would otherwise ignore SIGTERM.
 */
public final class ShutdownInterrupt {
    private final Thread starter = Thread.currentThread();
    private final Thread hook = new Thread(this::interrupt, "pando-interrupt-start");

    /** Guarded by this. */
    private boolean hasEnded;

    private ShutdownInterrupt() {}

    /** @throws IllegalStateException if the JVM is already shutting down */
    public static Member during(Supplier<Member> start) {
        ShutdownInterrupt interrupt = new ShutdownInterrupt();
        Runtime.getRuntime().addShutdownHook(interrupt.hook);
        try {
            return start.get();
        } finally {
            interrupt.end();
        }
    }

    private synchronized void interrupt() {
        if (!hasEnded) {
            starter.interrupt();
        }
    }

    private synchronized void end() {
        hasEnded = true;
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            Thread.interrupted(); // clears the interrupt, because this thread still has to destroy the application's
            // beans
        }
    }
}
