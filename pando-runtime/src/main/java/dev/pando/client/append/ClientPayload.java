package dev.pando.client.append;

import dev.pando.Appended;
import dev.pando.internal.argument.Payloads;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;

/** A payload that a client is appending to a raw log, with the future of its position. */
public final class ClientPayload extends ClientAppend {
    private final CompletableFuture<Appended> result;

    private ClientPayload(byte[] payload, boolean isPrivate, CompletableFuture<Appended> result) {
        super(Payloads.copyOf(payload), isPrivate);
        this.result = result;
    }

    /** Creates an append whose future is exposed to the caller, who may attach actions to it or complete it. */
    public static ClientPayload shared(byte[] payload, BlockingGuard guard) {
        return new ClientPayload(payload, false, guard.newFuture());
    }

    /** Creates an append for a blocking call, whose future is only waited for. */
    public static ClientPayload blocking(byte[] payload) {
        return new ClientPayload(payload, true, new CompletableFuture<>());
    }

    @Override
    public int machine() {
        return 0;
    }

    @Override
    public Packet.MachineRef target() {
        return Packet.MachineRef.RAW;
    }

    @Override
    public CompletableFuture<Appended> result() {
        return result;
    }
}
