package dev.pando.client.append;

import dev.pando.MachineType;
import dev.pando.RaftException;
import dev.pando.internal.Commands;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;

/** A state machine command that a client is submitting, with the future of its encoded result or rejection. */
public final class ClientCommand extends ClientAppend {
    private final int machine;
    private final int requiredLevel;
    private final Packet.MachineRef target;
    private final CompletableFuture<byte[]> outcome = new CompletableFuture<>();

    /** @param isPrivate whether the future is only waited for, and never exposed to the caller */
    public <C> ClientCommand(MachineType<C, ?> type, C command, boolean isPrivate) {
        super(Commands.encode(type, command), isPrivate);
        this.requiredLevel = type.commands().requiredProtocolLevel(command);
        this.machine = type.id();
        this.target = new Packet.MachineRef(type.name(), type.kind());
    }

    @Override
    public Packet.MachineRef target() {
        return target;
    }

    @Override
    public int machine() {
        return machine;
    }

    /** The protocol level from which all members can decode the command. */
    int requiredLevel() {
        return requiredLevel;
    }

    public CompletableFuture<byte[]> outcome() {
        return outcome;
    }

    @Override
    public void fail(RaftException why) {
        outcome.completeExceptionally(why);
    }
}
