package dev.pando.service.calls;

import dev.pando.AccessRole;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.service.LevelAwareCodec;
import dev.pando.service.Command;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.store.SharedStore;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.JsonService;
import dev.pando.service.tools.KeyLookup;
import dev.pando.service.values.Exponents;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes each of a service's commands as a {@link Frame}, and states their versions and roles. Thread-safe. */
public record CommandCodec(ServiceDefinition service) implements LevelAwareCodec<Command<?>>, JsonService.Source {
    /** A command with its caller's request key. */
    public record Keyed(RequestKey key, Command<?> command) implements Command<Object> {
        /** Returns the key of a decoded command, or null if it has none. */
        public static @Nullable RequestKey keyOf(Command<?> decoded) {
            return decoded instanceof Keyed keyed ? keyed.key : null;
        }

        /** Returns a decoded command as the application has declared it. */
        public static Command<?> withoutKey(Command<?> decoded) {
            return decoded instanceof Keyed keyed ? keyed.command : decoded;
        }
    }

    /** An operator's command. It never decodes, so that only the leader of a transactional service can run it. */
    public record OfTool(BuiltIn command) implements Command<Object> {}

    @Override
    public byte[] encode(Command<?> command) {
        if (command instanceof OfTool tool) {
            return Frame.encode(tool.command());
        }
        if (command instanceof Keyed keyed) {
            return typeOf(keyed.command()).encode(Frame.KEYED, keyed.key().encode(), keyed.command());
        }
        if (command instanceof SharedStore.BinaryRequest binary && binary.mayTravelAsBytes()) {
            return Frame.encode(Frame.BINARY, typeOf(command).name(), binary.toBytes());
        }
        return typeOf(command).encodePlain(command);
    }

    private RequestType typeOf(Command<?> command) {
        return service.declarations().request(command.getClass());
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
            if (Frame.isBinary(bytes)) {
                return BinaryCommands.decode(readType(service, bytes), bytes);
            }
            boolean hasKey = Frame.readForm(bytes, Frame.KEYED);
            RequestType type = service.declarations().request(Frame.readName(bytes), Command.class);
            RequestKey key = hasKey ? RequestKey.decode(bytes) : null;
            Command<?> command = (Command<?>) type.decode(bytes, protocolLevel);
            return key == null ? command : new Keyed(key, command);
        } catch (BufferUnderflowException e) {
            throw Frame.malformed();
        }
    }

    @Override
    public void checkNew(byte[] command, int protocolLevel) {
        if (Frame.isBuiltIn(command) || Frame.isBinary(ByteBuffer.wrap(command))) {
            return;
        }
        if (Exponents.mayExceedLimit(command)) {
            RequestType type = typeIn(service, command);
            int start = Frame.headerOffset(command) + (Frame.keyOf(command) == null ? 0 : RequestKey.BYTES);
            type.body().checkNew(Arrays.copyOfRange(command, start, command.length));
        }
        if (protocolLevel < FeatureLevel.EXACT_FIELDS) { // members at that level read a missing number as 0
            Command<?> unused = decode(command);
        }
    }

    @Override
    public int requiredVersion(Command<?> command) {
        Command<?> declared = Keyed.withoutKey(command);
        return declared instanceof OfTool ? 0 : typeOf(declared).requiredVersion(declared);
    }

    /**
     * A member that does not know a command cannot know its role, but could forward it to an upgraded leader. Such a
     * command therefore fails here, which denies it. For the usual role {@code READ}, the bytes are those of a query.
     */
    @Override
    public AccessRole requiredRole(byte[] encoded, AccessRole usual) {
        if (usual == AccessRole.READ) {
            ByteBuffer bytes = ByteBuffer.wrap(encoded);
            String builtIn = QueryCodec.readBuiltInName(bytes);
            if (BuiltIn.FIND_KEY.equals(builtIn)) {
                return roleOf(ExactJson.convert(ExactJson.parse(Frame.readJson(bytes)), KeyLookup.class));
            }
            boolean revealsData = BuiltIn.BROWSE.equals(builtIn) || AgendaRequests.LIST.equals(builtIn);
            return revealsData ? AccessRole.ADMIN : usual;
        }
        if (Frame.isBuiltIn(encoded)) {
            return AccessRole.ADMIN;
        }
        return Objects.requireNonNullElse(typeIn(service, encoded).role(), usual);
    }

    /** A lookup reveals a command's result, so it needs at least that command's role. */
    private AccessRole roleOf(KeyLookup lookup) {
        boolean isForAdmins = service.declarations().named(lookup.command()) instanceof RequestType type
                && type.role() == AccessRole.ADMIN;
        return isForAdmins ? AccessRole.ADMIN : AccessRole.WRITE;
    }

    @Override
    public String auditAction(byte[] encoded) {
        if (Frame.isBuiltIn(encoded)) {
            return Frame.nameOf(encoded).equals(AgendaRequests.DROP) ? "agenda drop" : "agenda retry";
        }
        return "submit " + typeIn(service, encoded).name();
    }

    @Override
    public JsonService asJson() {
        return new DeclaredJson(service);
    }

    /** Copies of a service that differ only in their limits or their version have the same codec. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CommandCodec codec && service.declarations().equals(codec.service.declarations());
    }

    @Override
    public int hashCode() {
        return service.declarations().hashCode();
    }

    /** Returns the type of an encoded command, without running any of the application's code. */
    public static RequestType typeIn(ServiceDefinition service, byte[] encoded) {
        return readType(service, ByteBuffer.wrap(encoded));
    }

    private static RequestType readType(ServiceDefinition service, ByteBuffer bytes) {
        Frame.readForm(bytes, Frame.isBinary(bytes) ? Frame.BINARY : Frame.KEYED);
        return service.declarations().request(Frame.readName(bytes), Command.class);
    }
}
