package dev.pando.client.append;

import dev.pando.MachineType;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.command.CallTimes;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.Commands;
import dev.pando.internal.command.TimedFuture;
import dev.pando.internal.format.MachineKinds;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A state machine command that a client is submitting, with the future of its result. */
public final class ClientCommand<R> extends ClientAppend {
    private final Target<?, ?> target;
    private final int requiredVersion;
    private final boolean isUrgent;
    private final int caller = (int) Thread.currentThread().threadId();
    private final Function<byte[], R> decoder;
    private final CompletableFuture<R> result;
    private final @Nullable CallTimes times;

    /** What all of a client's commands for one state machine share. */
    public static final class Target<C, R> {
        private final MachineType<C, R> type;
        private final int id;
        private final Packet.MachineRef ref;
        private final boolean isService;
        private final Function<byte[], R> decoder = this::decode;

        public Target(MachineType<C, R> type) {
            this.type = type;
            this.id = type.id();
            this.isService = MachineKinds.isService(MachineKinds.forCalls(type.kind()));
            this.ref = new Packet.MachineRef(type.name(), type.kind());
        }

        /** Creates a command whose future is exposed to the caller, and completes with the decoded result. */
        public ClientCommand<R> shared(C command, BlockingGuard guard) {
            return new ClientCommand<>(this, command, false, decoder, guard);
        }

        /**
         * Creates a command for a blocking call. Its future completes with the encoded outcome, which the caller must
         * {@link #decode}, so that the application's codec does not run on the client's event loop.
         */
        public ClientCommand<byte[]> blocking(C command) {
            return new ClientCommand<>(this, command, true, Function.identity(), BlockingGuard.NONE);
        }

        /** Decodes a command's result, or throws the command's rejection. */
        public R decode(byte[] outcome) {
            return CommandOutcome.decode(outcome, type.results()).get();
        }
    }

    private <C> ClientCommand(
            Target<C, ?> target, C command, boolean isPrivate, Function<byte[], R> decoder, BlockingGuard guard) {
        super(Commands.encode(target.type, command), isPrivate);
        this.target = target;
        this.requiredVersion = target.type.commands().requiredVersion(command);
        this.isUrgent = target.type.commands().isUrgent(command);
        this.decoder = decoder;
        this.times = target.isService ? new CallTimes() : null;
        this.result = times == null ? guard.newFuture() : new TimedFuture<>(guard, times);
    }

    @Override
    public @Nullable CallTimes times() {
        return times;
    }

    @Override
    public Packet.MachineRef target() {
        return target.ref;
    }

    @Override
    public int machine() {
        return target.id;
    }

    @Override
    public boolean isUrgent() {
        return isUrgent;
    }

    @Override
    public int caller() {
        return caller;
    }

    /** The version of the state machine that introduced the command. */
    int requiredVersion() {
        return requiredVersion;
    }

    @Override
    public CompletableFuture<R> result() {
        return result;
    }

    /** Completes the future with an encoded {@link CommandOutcome}. */
    void complete(byte[] outcome) {
        try {
            result.complete(decoder.apply(outcome));
        } catch (Throwable e) { // the application's codec may throw anything
            result.completeExceptionally(e);
        }
    }
}
