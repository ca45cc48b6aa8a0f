package dev.pando.recipes;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.Usage;
import dev.pando.recipes.call.Arguments;
import dev.pando.recipes.call.TimedMachine;
import dev.pando.recipes.quota.LimitedMachine;
import dev.pando.recipes.quota.QuotaChange;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The size limit of a map, queue or lock table. It is replicated, so every member decides alike. A write that would
 * grow the state beyond it fails with {@link dev.pando.QuotaExceededException}; all other calls and expiry go on. A
 * quota below the present size deletes nothing.
 *
 * <p>Each method returns the usage after its change. Under an access policy, a remote caller needs the role
 * {@code admin} on everything for a change, because all state machines share the heap. This class is thread-safe.
 *
 * @apiNote Application API.
 */
public final class Quota {
    private final Machine<?, ?> machine;
    private final Function<QuotaChange, ?> submit;
    private final Function<QuotaChange, CompletableFuture<?>> submitAsync;

    /** @param commands wraps a change in the recipe's own command type */
    <C> Quota(Machine<C, ?> machine, Function<QuotaChange, C> commands) {
        this.machine = machine;
        this.submit = commands.andThen(machine::submit);
        this.submitAsync = commands.andThen(machine::submitAsync);
    }

    /** Returns the size and the quota, using a linearizable read. */
    public Usage usage() {
        return TimedMachine.read(machine, LimitedMachine.USAGE, "");
    }

    /** Asynchronous form of {@link #usage}, with no timeout. */
    public CompletableFuture<Usage> usageAsync(Consistency consistency) {
        return machine.queries(LimitedMachine.USAGE).readAsync("", Arguments.required(consistency, "consistency"));
    }

    /**
     * Sets the quota, which then overrides the default.
     *
     * @param bytes at least 0, or {@link Usage#UNLIMITED}
     */
    public Usage set(long bytes) {
        return change(new QuotaChange(/* isDefault= */ false, checked(bytes)));
    }

    /** Asynchronous form of {@link #set}. */
    public CompletableFuture<Usage> setAsync(long bytes) {
        return changeAsync(new QuotaChange(/* isDefault= */ false, checked(bytes)));
    }

    /** Undoes {@link #set}, so that the default applies. */
    public Usage reset() {
        return change(new QuotaChange(/* isDefault= */ false, QuotaChange.UNSET));
    }

    /** Asynchronous form of {@link #reset}. */
    public CompletableFuture<Usage> resetAsync() {
        return changeAsync(new QuotaChange(/* isDefault= */ false, QuotaChange.UNSET));
    }

    /**
     * Sets the default quota, which applies unless {@link #set} overrides it. An application can therefore call this
     * method at each start without undoing an operator's setting. Initially there is no default quota.
     */
    public CompletableFuture<Usage> setDefaultAsync(long bytes) {
        return changeAsync(new QuotaChange(/* isDefault= */ true, checked(bytes)));
    }

    private Usage change(QuotaChange change) {
        Object unused = submit.apply(change);
        return usage();
    }

    private CompletableFuture<Usage> changeAsync(QuotaChange change) {
        return submitAsync.apply(change).thenCompose(done -> usageAsync(Consistency.LINEARIZABLE));
    }

    private static long checked(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException(
                    "A quota must be at least 0 bytes, but was " + bytes + ". For no limit, use Usage.UNLIMITED.");
        }
        return bytes;
    }

    @Override
    public String toString() {
        return "Quota[" + TimedMachine.describe(machine) + "]";
    }
}
