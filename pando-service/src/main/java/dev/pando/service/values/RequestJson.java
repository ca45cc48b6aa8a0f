package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.core.feature.FeatureLevel;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads a command or query as JSON. Thread-safe.
 *
 * <p>Release 0.5 uses the service's mapper as it is, without {@link FieldEncoding} and {@link ExactDecoding}. Its logs,
 * members and request keys depend on that, so this class keeps that <i>original</i> form beside the exact one.
 */
public final class RequestJson {
    private final JsonType exact;

    /**
     * Reads a plain class's missing optional as empty, where release 0.7 leaves it null. It rejects what that release
     * reads as 0 or skips. Only {@link #decodeStrictly} may use it.
     */
    private final JsonType strict;

    /** Rounds the decimals in a {@code JsonNode} to doubles, as release 0.6 does. */
    private final JsonType rounding;

    private final JsonType original;

    /** Leaves out computed properties, but adds no field; null if both forms have the same properties. */
    private final @Nullable JsonType reduced;

    private final RoundTrip roundTrip;
    private final @Nullable Class<?> garbledKeys;
    private final boolean mayBeSorted;
    private final DecodedSize decodedSize;

    /** Null until it is first needed. */
    private volatile @Nullable TypedJson typed;

    /** Null until it is first needed. */
    private volatile @Nullable String example;

    /** @throws IllegalArgumentException if the mapper cannot write or read a part of the type */
    public RequestJson(Class<?> request, ObjectMapper mapper) {
        JavaType type = mapper.constructType(request);
        ObjectMapper own = omittingAbsentComponents(type, mapper);
        ObjectMapper complete = JsonType.complete(type, own);
        FieldEncoding reduction =
                new FieldEncoding(complete.constructType(request), complete, FieldEncoding.Added.NONE);
        ObjectMapper ordered = JsonType.exact(type, own);
        this.rounding = JsonType.ofRequest(type, ordered);
        this.exact = JsonType.ofRequest(type, ExactTrees.mapperFor(type, ordered));
        ObjectMapper filling = EmptyOptionals.mapperFor(type, exact.mapper());
        this.strict = JsonType.ofRequest(type, rejectingGuesses(filling));
        this.roundTrip = new RoundTrip(JsonType.ofRequest(type, filling), mapper);
        this.garbledKeys = MapKeys.findGarbled(exact);
        this.original = JsonType.ofRequest(type, complete);
        this.decodedSize = DecodedSize.of(type);
        this.reduced = reduction.changesAnything()
                ? JsonType.ofRequest(type, JsonType.keepingOrder(complete).registerModule(reduction))
                : null;
        this.mayBeSorted = Types.partsWithFieldsOf(type).stream()
                .anyMatch(part -> Types.isOpen(part) || ExactDecoding.isSorted(part));
    }

    private static ObjectMapper rejectingGuesses(ObjectMapper usual) {
        ObjectMapper own = usual.copy()
                .registerModules(
                        UnwrappedFields.module(), MissingPrimitives.moduleFor(usual.getDeserializationConfig()));
        AddedPrimitives.rejectNulls(own);
        return own;
    }

    /** A record omits its absent components, so that an old member accepts a request that does not use a new one. */
    static ObjectMapper omittingAbsentComponents(JavaType request, ObjectMapper mapper) {
        ObjectMapper own = mapper.copy();
        JsonInclude.Value present =
                JsonInclude.Value.construct(JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS);
        for (Class<?> part : Types.partsOf(request)) {
            if (part.isRecord()) {
                own.configOverride(part).setInclude(present);
            } else if (Types.isOptionalNumber(part)) { // for Jackson, these can be empty but not absent
                own.configOverride(part)
                        .setIncludeAsProperty(present.withValueInclusion(JsonInclude.Include.NON_EMPTY));
            }
        }
        return own;
    }

    /** @throws IllegalArgumentException if the members would decode another request, or see {@link #checkNew} */
    public byte[] encode(Object request) {
        byte[] json = exact.encode(request);
        checkNew(json);
        if (mayBeSorted) {
            exact.requireOrderIsKept(json);
        }
        roundTrip.check(request);
        if (reduced == null) {
            return json;
        }
        byte[] shorter = reduced.encode(request);
        return Arrays.equals(shorter, json) || survives(reduced, request) ? shorter : json;
    }

    /**
     * Checks the limits that apply only to a request which is not in the log yet.
     *
     * @throws InvalidJsonException if a decimal's exponent is too large
     */
    public void checkNew(byte[] json) {
        if (Exponents.mayExceedLimit(json)) {
            typed().checkExponents(json);
        }
    }

    private TypedJson typed() {
        TypedJson known = typed;
        if (known == null) {
            known = new TypedJson(exact);
            typed = known;
        }
        return known;
    }

    /** See {@link MapKeys#findGarbled}. */
    public @Nullable Class<?> garbledKeys() {
        return garbledKeys;
    }

    public DecodedSize decodedSize() {
        return decodedSize;
    }

    /** Returns whether a form carries all the data of a request to a member of release 0.5. */
    private boolean survives(JsonType form, Object request) {
        try {
            Object copy = original.decode(form.encode(request));
            return copy != null && Fingerprint.ofValue(exact, copy) == Fingerprint.ofValue(exact, request);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Decodes as all members do at a protocol level. */
    public @Nullable Object decode(byte[] json, int protocolLevel) {
        if (protocolLevel < FeatureLevel.SERVICE_OUTCOMES) {
            return original.decode(json);
        }
        if (protocolLevel < FeatureLevel.EXACT_TREES) {
            return rounding.decodeInAnyOrder(json);
        }
        return protocolLevel < FeatureLevel.EXACT_FIELDS ? exact.decodeInAnyOrder(json) : decodeStrictly(json);
    }

    private @Nullable Object decodeStrictly(byte[] json) {
        return MissingPrimitives.<@Nullable Object>decode(
                json, strict::decodeInAnyOrder, (reduced == null ? exact : reduced)::encode);
    }

    /**
     * @param isRounded whether the members will round the decimals in a {@code JsonNode} to doubles
     * @throws InvalidJsonException if JSON from outside the application is not a request of this type
     */
    public Object decodeTyped(byte[] json, boolean isRounded) {
        return typed().decode(json, isRounded);
    }

    public ObjectNode schema(JsonSchemas schemas) {
        return schemas.of(exact);
    }

    /** Returns JSON with a placeholder for each field. */
    public String example() {
        String known = example;
        if (known == null) {
            known = JsonExample.of(exact);
            example = known;
        }
        return known;
    }

    /** Returns the checksum for a request key. A retry may come from another release than the first attempt. */
    public long fingerprint(Object request) {
        return Fingerprint.ofValue(reduced == null || survives(original, request) ? original : exact, request);
    }
}
