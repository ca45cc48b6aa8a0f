package dev.pando.client.append;

import dev.pando.RaftException;
import java.util.concurrent.CompletableFuture;

/** A state machine command that a client is submitting, with the future of its encoded result or rejection. */
public final class ClientCommand extends ClientAppend {
    private final int machine;
    private final CompletableFuture<byte[]> outcome = new CompletableFuture<>();

    /**
     * @param machine the id of the target state machine
     * @param isPrivate whether the future is only waited for, and never exposed to the caller
     */
    public ClientCommand(int machine, byte[] payload, boolean isPrivate) {
        super(payload, isPrivate);
        this.machine = machine;
    }

    @Override
    public int machine() {
        return machine;
    }

    public CompletableFuture<byte[]> outcome() {
        return outcome;
    }

    @Override
    public void fail(RaftException why) {
        outcome.completeExceptionally(why);
    }
}
