package dev.pando.jdbc.pool;

import dev.pando.jdbc.pool.Plan.Timing;
import dev.pando.testsupport.RealClock;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Times one thread's fault against another thread's step. The request takes its next step only after the fault, so no
 * fault reaches a connection that is back in the pool.
 */
final class Injection {
    interface Action {
        void run() throws SQLException;
    }

    private final Plan plan;

    /** Completes with false if the request ends before its faulty step. */
    private final CompletableFuture<Boolean> reached = new CompletableFuture<>();

    private final CompletableFuture<Void> injected = new CompletableFuture<>();

    Injection(Plan plan) {
        this.plan = plan;
    }

    /** Runs the faulty step, on the request's thread. {@code join} ignores an interrupt, and keeps its flag. */
    void around(Runnable step) {
        reached.complete(true);
        if (plan.timing() == Timing.BEFORE) {
            injected.join();
        }
        step.run();
        injected.join();
    }

    /** Releases the injecting thread, unless the faulty step has done so. */
    void skip() {
        reached.complete(false);
    }

    boolean hasHappened() {
        return reached.getNow(false);
    }

    /** Runs the fault on the calling thread, unless the request ends first. */
    void inject(Thread request, Action fault) throws Exception {
        try {
            if (reached.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                awaitMoment(request);
                fault.run();
            }
        } finally {
            injected.complete(null);
        }
    }

    /** A request that has finished its step waits for the fault, so every request waits in the end. */
    private void awaitMoment(Thread request) {
        if (plan.timing() == Timing.RACING) {
            for (int spin = 0; spin < plan.spins(); spin++) {
                Thread.onSpinWait();
            }
        } else if (plan.timing() == Timing.BLOCKED) {
            while (request.getState() == Thread.State.RUNNABLE) {
                Thread.yield();
            }
        }
    }
}
