package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.io.File;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a request, a result or an error's field survives encoding and decoding. The check skips a type whose JSON
 * the application customizes, with a mapper or an annotation, or that is {@linkplain Types#isOpen open}. Thread-safe.
 */
public final class RoundTrip {
    /** These annotations lose no data, or the comparison skips what they apply to. */
    private static final Set<Class<?>> UNDERSTOOD = Set.of(
            JsonAlias.class,
            JsonCreator.class,
            JsonFormat.class,
            JsonIgnore.class,
            JsonIgnoreProperties.class,
            JsonNaming.class,
            JsonProperty.class,
            JsonPropertyOrder.class,
            JsonTypeName.class,
            JsonValue.class);

    private final JsonType json;

    /** Null if the check is skipped, or if the type always survives (see {@link CertainTypes}). */
    private final @Nullable ValueComparison comparison;

    /** @param mapper the service's mapper, from which the type's own is derived */
    public RoundTrip(JsonType json, ObjectMapper mapper) {
        this.json = json;
        this.comparison =
                JsonType.isDefault(mapper) && needsComparison(json.type()) ? new ValueComparison(json.mapper()) : null;
    }

    private static boolean needsComparison(JavaType type) {
        try {
            return Types.partsWithFieldsOf(type).stream().allMatch(RoundTrip::isComparable)
                    && !CertainTypes.includes(type);
        } catch (IllegalArgumentException e) { // the application's module opens the type only to Jackson
            return false;
        }
    }

    private static boolean isComparable(Class<?> type) {
        if (type.isArray()) {
            return true;
        }
        if (!Types.isOfJdk(type)) {
            return !Types.isOpen(type) && !choosesItsForm(type);
        }
        if (Queue.class.isAssignableFrom(type)) {
            return false; // it arrives in the order of its iterator, whatever its class
        }
        return Types.isScalar(type)
                || Stream.of(Optional.class, Collection.class, Map.class, Date.class)
                        .anyMatch(known -> known.isAssignableFrom(type))
                || Set.of(Path.class, File.class, Pattern.class).contains(type);
    }

    private static boolean choosesItsForm(Class<?> type) {
        boolean hidesNestedFields = Property.readableOf(type).stream()
                .anyMatch(field -> field.field().isAnnotationPresent(JsonIgnoreProperties.class));
        return hidesNestedFields
                || !Stream.<Class<?>>iterate(
                                type, level -> level != null && !Types.isOfJdk(level), Class::getSuperclass)
                        .flatMap(CertainTypes::jacksonAnnotationsOf)
                        .allMatch(UNDERSTOOD::contains);
    }

    /** @throws IllegalArgumentException if the receiver would decode another value */
    public void check(@Nullable Object value) {
        if (comparison == null || value == null) {
            return;
        }
        Object copy;
        try {
            copy = json.decode(json.encode(value));
        } catch (IllegalArgumentException e) {
            return; // the encoder or the receiver reports that, and an HTTP caller does not decode
        }
        ValueComparison.Difference difference = comparison.find(value, copy);
        if (difference != null) {
            throw new IllegalArgumentException(
                    "Cannot send this " + value.getClass().getSimpleName() + " exactly. " + difference.describe());
        }
    }
}
