package dev.pando.client.append;

import dev.pando.Appended;
import dev.pando.EntryTooLargeException;
import dev.pando.RaftException;
import dev.pando.internal.BlockingGuard;
import dev.pando.internal.InflightWindow;
import dev.pando.transport.Packet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** A payload that a client is appending, with the future of its result. Thread-safe. */
public class ClientAppend implements InflightWindow.Item {
    private final byte[] payload;
    private final CompletableFuture<Appended> result;
    private final boolean isPrivate;
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

    /** How many transmissions in the current session were not rejected. Accessed only on the client's event loop. */
    private int openTransmissions;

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
        this(payload, isPrivate, new CompletableFuture<>());
    }

    private ClientAppend(byte[] payload, boolean isPrivate, CompletableFuture<Appended> result) {
        this.payload = Objects.requireNonNull(payload, "payload");
        this.result = result;
        this.isPrivate = isPrivate;
    }

    /** Creates an append whose future is exposed to the caller, who may attach actions to it or complete it. */
    public static ClientAppend shared(byte[] payload) {
        return new ClientAppend(payload, false);
    }

    /** Like {@link #shared(byte[])}, with a guard against waiting for the future on the wrong thread. */
    public static ClientAppend shared(byte[] payload, BlockingGuard guard) {
        return new ClientAppend(payload, false, guard.newFuture());
    }

    /** Creates an append for a blocking call, whose future is only waited for. */
    public static ClientAppend blocking(byte[] payload) {
        return new ClientAppend(payload, true);
    }

    public static EntryTooLargeException tooLarge(int size, int maxEntryBytes) {
        return new EntryTooLargeException("A payload of " + size + " bytes exceeds the cluster's maximum entry size of "
                + maxEntryBytes + " bytes. Split the payload, or raise the limit on all members.");
    }

    @Override
    public final byte[] payload() {
        return payload;
    }

    @Override
    public int machine() {
        return 0;
    }

    @Override
    public Packet.MachineRef target() {
        return Packet.MachineRef.RAW;
    }

    public void fail(RaftException why) {
        result.completeExceptionally(why);
    }

    public final CompletableFuture<Appended> result() {
        return result;
    }

    /** Returns true if completing the future runs no application code. */
    final boolean isPrivate() {
        return isPrivate;
    }

    @Override
    public final boolean markSent() {
        return state.compareAndSet(State.WAITING, State.SENT);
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

    /** Returns false if the append was already sent or withdrawn. */
    public final boolean withdraw() {
        return state.compareAndSet(State.WAITING, State.WITHDRAWN);
    }
}
