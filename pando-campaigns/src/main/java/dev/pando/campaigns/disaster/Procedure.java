package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A queue of steps for the simulated operator. {@link Disaster} or {@link OperatorAction} adds the steps, and
 * {@link #proceed} takes them one after another, with short random breaks. A step that fails does not stop the later
 * ones.
 */
final class Procedure {
    private static final long MAX_BREAK_NANOS = SECOND;
    private static final int FORGOTTEN_PER_MILLE = 150;

    private final FleetSite site;
    private final SeededRandom random;
    private final Deque<Supplier<CompletableFuture<?>>> steps = new ArrayDeque<>();

    Procedure(FleetSite site, SeededRandom random) {
        this.site = site;
        this.random = random;
    }

    /** Adds a step that is over as soon as it returns. */
    void then(Runnable step) {
        command(() -> {
            step.run();
            return completedFuture(true);
        });
    }

    /** Adds a step that lasts until its future completes. */
    void command(Supplier<CompletableFuture<?>> step) {
        steps.add(step);
    }

    /** Adds a command that the operator sometimes forgets. */
    void usually(Supplier<CompletableFuture<?>> step) {
        boolean isForgotten = random.happens(FORGOTTEN_PER_MILLE);
        if (!isForgotten) {
            command(step);
        }
    }

    void waitFor(long nanos) {
        command(() -> {
            CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
            site.schedule(nanos, () -> elapsed.complete(true));
            return elapsed;
        });
    }

    /** Takes the remaining steps in the background. */
    void proceed() {
        Supplier<CompletableFuture<?>> step = steps.poll();
        if (step != null) {
            CompletableFuture<?> running = step.get();
            site.after(running, this::proceedAfterBreak);
        }
    }

    private void proceedAfterBreak() {
        long breakNanos = random.skewed(0, MAX_BREAK_NANOS);
        site.schedule(breakNanos, this::proceed);
    }

    void abandon() {
        steps.clear();
    }
}
