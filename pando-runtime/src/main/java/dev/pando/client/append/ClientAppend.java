package dev.pando.client.append;

import dev.pando.AccessDeniedException;
import dev.pando.EntryTooLargeException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.InflightWindow;
import dev.pando.internal.limit.OversizedPayloads;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A payload or command that a client is appending, with the future of its result. Thread-safe. */
public abstract sealed class ClientAppend implements InflightWindow.Item permits ClientPayload, ClientCommand {
    private static final String RESULT_LOST =
            "The command took effect once, but its result is no longer cached or is too large to send to a client.";
    private static final String OUTCOME_LOST = "The cluster no longer knows whether it accepted the payload.";

    private final byte[] payload;
    private final boolean isPrivate;
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

    /** How many transmissions in the current session were not rejected. Accessed only on the client's event loop. */
    private int openTransmissions;

    /** Why a member has denied access; null if none has. Accessed only on the client's event loop. */
    private @Nullable String denial;

    /** Written before the append is shared with another thread. */
    private boolean bypassesLimiter;

    /** The append's progress. The caller's withdrawal races with the loop's send; the first one wins. */
    private enum State {
        /** Not sent, and has no sequence number. */
        WAITING,
        /** Has a sequence number. The append may take effect. */
        SENT,
        /** Withdrawn before it was sent. The append has no effect. */
        WITHDRAWN
    }

    ClientAppend(byte[] payload, boolean isPrivate) {
        this.payload = Objects.requireNonNull(payload, "payload");
        this.isPrivate = isPrivate;
    }

    public static EntryTooLargeException tooLarge(int size, int maxEntryBytes) {
        return new EntryTooLargeException(
                "A payload of " + size + " bytes exceeds the connected member's maximum entry size of " + maxEntryBytes
                        + " bytes." + OversizedPayloads.REMEDY);
    }

    @Override
    public final byte[] payload() {
        return payload;
    }

    public abstract CompletableFuture<?> result();

    /** Records that the append was admitted without capacity from the limiter. */
    public final void bypassLimiter() {
        bypassesLimiter = true;
    }

    /** Returns the append's capacity, if it holds any. */
    public final void releaseFrom(ClientAppendLimiter limiter) {
        if (!bypassesLimiter) {
            limiter.release(payload.length);
        }
    }

    public final void fail(RaftException why) {
        result().completeExceptionally(why);
    }

    /** Returns true if completing the future runs no application code. */
    final boolean isPrivate() {
        return isPrivate;
    }

    @Override
    public final boolean markSent() {
        return state.compareAndSet(State.WAITING, State.SENT);
    }

    final void deny(String why) {
        denial = why;
    }

    @Override
    public final boolean isDenied() {
        return denial != null;
    }

    /** Returns the failure of a denied append that is known not to be in the log. */
    final AccessDeniedException denial() {
        return new AccessDeniedException(Objects.requireNonNull(denial));
    }

    /** Returns the failure that an outcome reports if the append did not enter the log; otherwise null. */
    final @Nullable RaftException notDoneIn(byte[] outcome) {
        RaftException rejection = CommandOutcome.notDoneIn(outcome);
        return rejection != null && isDenied() ? denial() : rejection;
    }

    /** Returns the failure of an append whose outcome the cluster no longer has. */
    final OutcomeUnknownException outcomeLost() {
        return new OutcomeUnknownException(machine() == 0 || isDenied() ? OUTCOME_LOST : RESULT_LOST);
    }

    final void transmitted() {
        openTransmissions++;
    }

    final void transmissionRejected() {
        openTransmissions--;
    }

    final boolean mayBeInLog() {
        return openTransmissions != 0;
    }

    /** Makes a sent append unsent again. Allowed only if it can never enter the log under its sequence number. */
    final void markUnsent() {
        openTransmissions = 0;
        state.set(State.WAITING);
    }

    final boolean isWithdrawn() {
        return state.get() == State.WITHDRAWN;
    }

    /** Returns false if the append was already sent or withdrawn. */
    public final boolean withdraw() {
        return state.compareAndSet(State.WAITING, State.WITHDRAWN);
    }
}
