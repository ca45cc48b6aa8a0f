package dev.pando.service.handlers;

import dev.pando.CommandContext;
import dev.pando.StateMachine;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.service.Store;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The application's code for a service's deadlines. Immutable. */
public interface Deadlines<W, V> {
    /**
     * One deadline.
     *
     * @param row the encoded key of the deadline's row; null if the application has computed the deadline
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Due(long timeMs, byte @Nullable [] row) {
        public static final Due NEVER = new Due(StateMachine.NO_DEADLINE, null);
    }

    /** The application's handler of a deadline, which receives the due row or the current time. */
    interface Handler<W, T> {
        void handle(W state, T due, CommandContext context) throws Exception;
    }

    /** Returns whether times count from the epoch. Otherwise they are in replicated time. */
    boolean areDates();

    /** @param afterRow a row that has failed, and after which to continue; null to find the earliest deadline */
    Due next(V state, byte @Nullable [] afterRow) throws Exception;

    void handle(W state, Due due, long nowMs, CommandContext context) throws Exception;

    /** Returns whether nothing can be due, so that the leader need not search. */
    default boolean isIdle() {
        return false;
    }

    /** Returns whether these deadlines have no time of their own, and so yield to commands. */
    default boolean isBackground() {
        return false;
    }

    /** Returns whether the handlers since the last call may have changed the next deadline. */
    default boolean takeChange() {
        return true;
    }

    /** Names a deadline for the status, as the subject of a sentence. */
    default String noun() {
        return "A deadline";
    }

    /**
     * Deadlines that only the application can tell apart, so one that fails delays all later ones.
     *
     * @param handler receives the current time
     */
    record Computed<W, V>(Store.Work<V, Long> nextMs, Handler<W, Long> handler, boolean areDates)
            implements Deadlines<W, V> {
        @Override
        public Due next(V state, byte @Nullable [] afterRow) throws Exception {
            Long timeMs = AbandonableRun.current().call(() -> nextMs.run(state));
            return new Due(Objects.requireNonNullElse(timeMs, StateMachine.NO_DEADLINE), null);
        }

        @Override
        public void handle(W state, Due due, long nowMs, CommandContext context) throws Exception {
            handler.handle(state, nowMs, context);
        }
    }
}
