package dev.pando.service;

import dev.pando.AccessRole;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.internal.service.LevelAwareCodec;
import dev.pando.service.keys.RequestKey;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Encodes a service's commands as {@link Frames}, and states their versions and roles. Thread-safe. */
record CommandCodec(Declarations declarations) implements LevelAwareCodec<Command<?>> {
    /** A command with its caller's request key. */
    record Keyed(RequestKey key, Command<?> command) implements Command<Object> {}

    @Override
    public byte[] encode(Command<?> command) {
        if (command instanceof Keyed keyed) {
            return Frames.encode(
                    Frames.KEYED, typeOf(keyed.command()), keyed.key().encode(), keyed.command());
        }
        return Frames.encode(Frames.PLAIN, typeOf(command), Frames.NO_HEADER, command);
    }

    private RequestType typeOf(Command<?> command) {
        return declarations.request(command.getClass());
    }

    @Override
    public Command<?> decode(byte[] bytes) {
        return decode(ByteBuffer.wrap(bytes));
    }

    @Override
    public Command<?> decode(ByteBuffer bytes) {
        return decode(bytes, ProtocolLevel.HIGHEST);
    }

    @Override
    public Command<?> decode(ByteBuffer bytes, int protocolLevel) {
        try {
            boolean hasKey = Frames.readForm(bytes, Frames.KEYED);
            RequestType type = declarations.request(Frames.readName(bytes), Command.class);
            RequestKey key = hasKey ? RequestKey.decode(bytes) : null;
            Command<?> command = (Command<?>) type.decode(bytes, protocolLevel);
            return key == null ? command : new Keyed(key, command);
        } catch (BufferUnderflowException e) {
            throw Frames.malformed();
        }
    }

    @Override
    public int requiredVersion(Command<?> command) {
        Command<?> declared = command instanceof Keyed keyed ? keyed.command() : command;
        return typeOf(declared).requiredVersion(declared);
    }

    /**
     * A member that does not know a command cannot know its role, but could forward it to an upgraded leader. Such a
     * command therefore fails here, which denies it.
     */
    @Override
    public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
        return Objects.requireNonNullElse(typeIn(encoded).role(), usual);
    }

    @Override
    public String auditAction(byte[] encoded) {
        return "submit " + typeIn(encoded).name();
    }

    private RequestType typeIn(byte[] encoded) {
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        Frames.readForm(bytes, Frames.KEYED);
        return declarations.request(Frames.readName(bytes), Command.class);
    }
}
