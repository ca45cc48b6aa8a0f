package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.Site.SECOND;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Steps that the operator takes one after another, with short breaks and whether or not the last one has succeeded. */
final class Procedure {
    private static final long MAX_BREAK_NANOS = SECOND;
    private static final int FORGOTTEN_PER_MILLE = 150;

    private final Site site;
    private final SeededRandom random;
    private final Deque<Supplier<CompletableFuture<?>>> steps = new ArrayDeque<>();

    Procedure(Site site, SeededRandom random) {
        this.site = site;
        this.random = random;
    }

    void then(Runnable step) {
        command(() -> {
            step.run();
            return completedFuture(true);
        });
    }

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
            site.after(step.get(), () -> site.schedule(random.skewed(0, MAX_BREAK_NANOS), this::proceed));
        }
    }

    void abandon() {
        steps.clear();
    }
}
