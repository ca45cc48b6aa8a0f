package dev.pando.service.declarations;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.AccessRole;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.store.SharedStore;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.JsonService;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.MapKeys;
import dev.pando.service.values.Nulls;
import dev.pando.service.values.RequestJson;
import dev.pando.service.values.RoundTrip;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A declared command or query. Only a command has a role and features.
 *
 * @param garbledResultKeys the class of map keys in the result that cannot arrive; null if there is none
 * @param role what a remote caller needs; null for the usual role
 */
public record RequestType(
        String name,
        Class<?> type,
        RequestJson body,
        JsonType result,
        RoundTrip resultTrip,
        @Nullable Class<?> garbledResultKeys,
        @Nullable AccessRole role,
        List<Feature> features)
        implements Declarations.Declared {

    /** What a version has added to a command, which may be the command itself. */
    record Feature(int version, Predicate<Object> isUsedBy) {}

    /** @param kind {@link Command} or {@link Query} */
    static RequestType of(String name, Class<?> type, Class<?> kind, ObjectMapper mapper) {
        if (Command.class.isAssignableFrom(type) && Query.class.isAssignableFrom(type)) {
            throw new IllegalArgumentException("The type is both a Command and a Query. Implement only one of them.");
        }
        JavaType result = mapper.constructType(type).findSuperType(kind).containedTypeOrUnknown(0);
        if (result.isJavaLangObject()) {
            throw new IllegalArgumentException(
                    "State the type of its result, as in " + kind.getSimpleName() + "<String>.");
        }
        RequestJson body = new RequestJson(type, mapper);
        JsonType json = JsonType.ofResult(result, mapper);
        Class<?> garbledKeys = MapKeys.findGarbled(json);
        return new RequestType(name, type, body, json, new RoundTrip(json, mapper), garbledKeys, null, List.of());
    }

    public RequestType withRole(AccessRole required) {
        return new RequestType(name, type, body, result, resultTrip, garbledResultKeys, required, features);
    }

    public RequestType since(int version, Predicate<Object> isUsedBy) {
        if (version < 0) {
            throw new IllegalArgumentException("A version must be 0 or more, but was " + version + ".");
        }
        List<Feature> more = new ArrayList<>(features);
        more.add(new Feature(version, isUsedBy));
        return new RequestType(name, type, body, result, resultTrip, garbledResultKeys, role, List.copyOf(more));
    }

    int highestVersion() {
        return features.stream().mapToInt(Feature::version).max().orElse(0);
    }

    public int requiredVersion(Object command) {
        int required = 0;
        for (Feature feature : features) {
            if (feature.isUsedBy().test(command)) {
                required = Math.max(required, feature.version());
            }
        }
        return required;
    }

    public JsonService.Kind kind() {
        return Command.class.isAssignableFrom(type) ? JsonService.Kind.COMMAND : JsonService.Kind.QUERY;
    }

    public boolean hasResult() {
        return !result.isVoid();
    }

    /** Rejects a new call if a map's keys cannot arrive. The log may hold such commands, so it stays declared. */
    public void requireExactKeys() {
        rejectKeys(body.garbledKeys());
        rejectKeys(garbledResultKeys);
    }

    private void rejectKeys(@Nullable Class<?> garbled) {
        if (garbled != null) {
            throw new IllegalArgumentException("The " + this + " or its result has a map whose keys would change,"
                    + " because JSON holds a " + garbled.getSimpleName() + " as the text of its toString()."
                    + " Annotate that class's one field with @JsonValue, or use a List of records.");
        }
    }

    /** Also decodes the command, because its caller will not be there to learn that it cannot run. */
    public byte[] encodeScheduled(Object command) {
        rejectKeys(body.garbledKeys());
        Nulls.check(command);
        byte[] json = body.encode(command);
        try {
            Object unused = body.decode(json, ProtocolLevel.HIGHEST);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Cannot schedule the " + this + ", because it could not be read back. " + e.getMessage(), e);
        }
        return json;
    }

    /** See {@link RequestJson#decodeTyped}. */
    public Object decodeTyped(byte[] json, boolean isRounded) {
        requireExactKeys();
        return body.decodeTyped(json, isRounded);
    }

    public byte[] encodePlain(Object request) {
        return Frame.encode(Frame.PLAIN, name, body.encode(request));
    }

    public byte[] encode(byte form, byte[] header, Object request) {
        return Frame.encode(form, name, header, body.encode(request));
    }

    /** Decodes the rest of a buffer as a request of this type, as all members do at a protocol level. */
    public Object decode(ByteBuffer bytes, int protocolLevel) {
        Object request = body.decode(Frame.readJson(bytes), protocolLevel);
        if (request == null) {
            throw Frame.malformed();
        }
        Nulls.check(request); // the caller's class may lack a component
        return request;
    }

    @Override
    public String toString() {
        return kind().label() + " '" + name + "' (" + type.getSimpleName() + ")";
    }

    /** Returns whether a {@link SharedStore} runs this request without a handler. */
    public boolean isOfStore() {
        return SharedStore.Request.class.isAssignableFrom(type());
    }
}
