package dev.pando.service.calls;

import dev.pando.service.Command;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.values.Fingerprint;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A caller's request key, before it is attached to a command.
 *
 * @param request what identifies the command; null if its components do
 */
public record RequestKeying(UUID id, @Nullable String request) {
    /** @throws IllegalArgumentException if the key is blank or too long */
    public static RequestKeying of(String key) {
        return new RequestKeying(RequestKey.idOf(key), null);
    }

    /** Decodes a command that a person has typed, and attaches the key if there is one. */
    public static Command<?> typedCommand(
            ServiceDefinition service, RequestType type, byte[] json, @Nullable String key, boolean isRounded) {
        Command<?> command = (Command<?>) type.decodeTyped(json, isRounded);
        return key == null ? command : of(key).apply(service, type, command);
    }

    public Command<?> apply(ServiceDefinition service, RequestType type, Command<?> command) {
        long content = request == null ? type.body().fingerprint(command) : Fingerprint.ofText(request);
        long fingerprint = Fingerprint.ofCommand(type.name(), content);
        return new CommandCodec.Keyed(new RequestKey(id, fingerprint, service.keyLimits()), command);
    }
}
