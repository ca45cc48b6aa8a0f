package dev.pando.service.values;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.Map;
import java.util.Set;

/**
 * Makes a mapper report to {@link UnsetFields} when a row lacks a primitive field that another release declared as
 * nullable or optional. Jackson would read the missing value as 0 or false.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class NullablePrimitives extends BeanDeserializerModifier {
    private final transient Set<RowJson.Field> fields;

    /** The service's ordinary configuration, which tells whether this release itself omits a field that is 0. */
    private final DeserializationConfig usual;

    private NullablePrimitives(Set<RowJson.Field> fields, DeserializationConfig usual) {
        this.fields = fields;
        this.usual = usual;
    }

    static Module moduleFor(Set<RowJson.Field> fields, DeserializationConfig usual) {
        return new SimpleModule("pando-nullable-primitives")
                .setDeserializerModifier(new NullablePrimitives(fields, usual));
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
        Class<?> owner = bean.getBeanClass();
        if (fields.stream().anyMatch(field -> field.owner() == owner)) {
            Map<String, Property> required =
                    MissingFields.alwaysWritten(Property.readableOf(owner), usual.introspect(bean.getType()), usual);
            required.keySet().removeIf(name -> !fields.contains(new RowJson.Field(owner, name)));
            UnsetFields.track(required, builder);
        }
        return builder;
    }
}
