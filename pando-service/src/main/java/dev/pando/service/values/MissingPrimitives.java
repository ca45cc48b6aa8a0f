package dev.pando.service.values;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a request or a message that lacks a primitive field, which Jackson would read as 0 or false. Unlike a row,
 * such JSON has no {@link FieldHistory} to tell an added field from one that was empty.
 *
 * <p>A plain class may give the field a default instead, and a Kotlin class follows Jackson's Kotlin module. Below
 * protocol level 7, a logged command still reads 0 or false.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class MissingPrimitives extends BeanDeserializerModifier {
    /** The service's ordinary configuration, which tells whether this release itself omits a field that is 0. */
    private final DeserializationConfig usual;

    private MissingPrimitives(DeserializationConfig usual) {
        this.usual = usual;
    }

    /** A mapper with this module may decode only within {@link #decode}. */
    static Module moduleFor(DeserializationConfig usual) {
        return new SimpleModule("pando-missing-primitives").setDeserializerModifier(new MissingPrimitives(usual));
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
        Class<?> owner = bean.getBeanClass();
        if (Types.isOfKotlin(owner)) {
            return builder; // its class file does not show a default of 0
        }
        BeanDescription written = usual.introspect(bean.getType());
        Map<String, Property> required = owner.isRecord()
                ? MissingFields.alwaysWritten(Property.readableOf(owner), written, usual)
                : MissingFields.requiredOfClass(written, usual, builder);
        required.values().removeIf(field -> !field.type().isPrimitive());
        UnsetFields.track(required, builder);
        return builder;
    }

    /**
     * @param decoder uses a mapper with this class's module
     * @param encoder shows which fields this release omits too, as it may with a filter or its own serializer
     * @throws IllegalArgumentException if the JSON lacks any other primitive field that has no default
     */
    static <T extends @Nullable Object> T decode(
            byte[] json, Function<byte[], T> decoder, Function<T, byte[]> encoder) {
        Reading<T> given = read(json, decoder);
        if (given.missing.isEmpty()) {
            return given.value;
        }
        Set<Field> omitted = read(encoder.apply(given.value), decoder).missing.stream()
                .map(missing -> missing.field().field())
                .collect(Collectors.toSet());
        UnsetFields.Pending first = given.missing.stream()
                .filter(missing -> !omitted.contains(missing.field().field()))
                .min(Comparator.comparing(UnsetFields.Pending::path))
                .orElse(null);
        if (first != null) {
            throw new IllegalArgumentException("The field " + first.field() + " has no value, which its type "
                    + first.field().field().getType() + " cannot hold. Another release has omitted it, so make it an"
                    + " Optional.");
        }
        return given.value;
    }

    private record Reading<T extends @Nullable Object>(T value, List<UnsetFields.Pending> missing) {}

    private static <T extends @Nullable Object> Reading<T> read(byte[] json, Function<byte[], T> decoder) {
        try (UnsetFields unset = UnsetFields.begin()) {
            T value = decoder.apply(json);
            return new Reading<>(value, unset.all());
        }
    }
}
