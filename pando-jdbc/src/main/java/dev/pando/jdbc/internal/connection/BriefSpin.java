package dev.pando.jdbc.internal.connection;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Lets a session's thread stay awake for a nearby peer, because waking a thread takes about as long as a round trip on
 * one machine. It spins only if its previous wait was short, so a distant or idle peer costs no CPU. Not thread-safe.
 */
public final class BriefSpin {
    private static final long MAX_SPIN_NANOS = TimeUnit.MICROSECONDS.toNanos(400);

    /** Allows for the time to wake, which a wait without spinning includes. */
    private static final long SHORT_WAIT_NANOS = 2 * MAX_SPIN_NANOS;

    private final DriverEnvironment environment;

    private long startNanos;
    private boolean wasShort;

    public BriefSpin(DriverEnvironment environment) {
        this.environment = environment;
    }

    /** Called before a wait. The condition may still be false afterwards. */
    public void begin(BooleanSupplier condition) {
        startNanos = environment.nowNanos();
        if (wasShort) {
            environment.spinUntil(condition, MAX_SPIN_NANOS);
        }
    }

    /** Called once the condition holds. */
    public void end() {
        wasShort = environment.nowNanos() - startNanos < SHORT_WAIT_NANOS;
    }
}
