package dev.pando.internal.call;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a blocking call on a thread that the call needs in order to complete. Immutable.
 *
 * <p>A blocking API method calls {@link #check} before it has any effect. An asynchronous one returns a future from
 * {@link #newFuture} or {@link #wrap}.
 */
public final class BlockingGuard {
    /** Lets every thread block. */
    public static final BlockingGuard NONE = new BlockingGuard(List.of());

    private final List<Rule> rules;

    private record Rule(BooleanSupplier appliesToCurrentThread, String caller) {}

    private BlockingGuard(List<Rule> rules) {
        this.rules = rules;
    }

    /**
     * Returns a guard that also rejects another thread. If several rules apply, the earliest one names the cause.
     *
     * @param caller describes the code that runs on that thread, for the error message
     */
    public BlockingGuard rejecting(BooleanSupplier isCurrentThread, String caller) {
        List<Rule> all = new ArrayList<>(rules);
        all.add(new Rule(isCurrentThread, caller));
        return new BlockingGuard(List.copyOf(all));
    }

    /** @throws IllegalStateException if the current thread must not block */
    public void check() {
        for (int i = 0; i < rules.size(); i++) { // allocates no iterator
            Rule rule = rules.get(i);
            if (rule.appliesToCurrentThread().getAsBoolean()) {
                throw new IllegalStateException("A blocking call from " + rule.caller()
                        + " could deadlock, because the call needs the thread that it would block ("
                        + Thread.currentThread().getName()
                        + "). Use the asynchronous method without waiting for its future, or make the call on another"
                        + " thread, for example with thenApplyAsync.");
            }
        }
    }

    /** Returns a future that applies this guard to {@code join} and {@code get}, as do the futures derived from it. */
    public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
        return new Guarded<>(this);
    }

    /** Returns a guarded future that completes like the source. Completing it does not affect the source. */
    public <T extends @Nullable Object> CompletableFuture<T> wrap(CompletableFuture<T> source) {
        CompletableFuture<T> guarded = newFuture();
        CompletableFuture<?> unused =
                source.whenComplete((value, failure) -> Futures.complete(guarded, value, failure));
        return guarded;
    }

    private static final class Guarded<T extends @Nullable Object> extends GuardedFuture<T> {
        private final BlockingGuard guard;

        Guarded(BlockingGuard guard) {
            this.guard = guard;
        }

        @Override
        protected BlockingGuard guard() {
            return guard;
        }
    }
}
