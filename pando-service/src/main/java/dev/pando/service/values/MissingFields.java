package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes a mapper report a field that a request leaves out. Jackson would set a primitive field of a plain class to 0, and
 * would report a record's missing component as a failure of its constructor.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class MissingFields extends BeanDeserializerModifier {
    /** A component is null, and its record's constructor has failed on that. */
    static final class NullComponentException extends JsonMappingException {
        NullComponentException(JsonParser in) {
            super(in, Nulls.PROBLEM);
        }
    }

    /** The fields that one request has yet to set. A reader needs it as the attribute with this class as its key. */
    static final class Unset {
        private final Map<Object, Map<String, String>> pathsByObject = new IdentityHashMap<>();

        private static Unset of(DeserializationContext context) {
            return (Unset) context.getAttribute(Unset.class);
        }

        private void remove(Object object, String property) {
            Map<String, String> paths = pathsByObject.get(object);
            if (paths != null) {
                paths.remove(property);
                pathsByObject.remove(object, Map.of());
            }
        }

        /** Returns the path of a field that is missing, or null if there is none. */
        @Nullable String first() {
            return pathsByObject.values().stream()
                    .flatMap(paths -> paths.values().stream())
                    .min(Comparator.naturalOrder())
                    .orElse(null);
        }
    }

    static Module module() {
        return new SimpleModule("pando-missing-fields").setDeserializerModifier(new MissingFields());
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
        ValueInstantiator usual = builder.getValueInstantiator();
        if (bean.getBeanClass().isRecord() && usual.canCreateFromObjectWith()) {
            builder.setValueInstantiator(new OfRecord(usual, config));
        } else if (usual.canCreateUsingDefault() && !usual.canCreateFromObjectWith()) {
            requireFields(bean, builder);
        }
        return builder;
    }

    private static void requireFields(BeanDescription bean, BeanDeserializerBuilder builder) {
        Map<String, Field> required = new LinkedHashMap<>();
        for (BeanPropertyDefinition definition : bean.findProperties()) {
            SettableBeanProperty property = builder.findProperty(definition.getFullName());
            Field field = requiredFieldOf(bean, definition);
            if (property != null && field != null) {
                required.put(property.getName(), field);
                builder.addOrReplaceProperty(new Tracked(property, property.getName()), /* allowOverride= */ true);
            }
        }
        if (!required.isEmpty()) {
            builder.setValueInstantiator(new OfClass(builder.getValueInstantiator(), required));
        }
    }

    /** Returns the field of a property if it has no default, and no annotation lets the JSON omit it; otherwise null. */
    static @Nullable Field requiredFieldOf(BeanDescription bean, BeanPropertyDefinition property) {
        if (JsonSchemas.mayOmit(
                bean.findPropertyInclusion(JsonInclude.Value.empty()).withOverrides(property.findInclusion()))) {
            return null;
        }
        return Property.readableOf(bean.getBeanClass()).stream()
                .map(Property::field)
                .filter(field -> field.getName().equals(property.getInternalName()))
                .filter(FieldDefaults::lacksDefault)
                .findFirst()
                .orElse(null);
    }

    private static final class OfClass extends ValueInstantiator.Delegating {
        private final transient Map<String, Field> required;

        OfClass(ValueInstantiator usual, Map<String, Field> required) {
            super(usual);
            this.required = required;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) throws IOException {
            Object created = super.createUsingDefault(context);
            JsonParser in = context.getParser();
            // The parser has already left an empty object.
            JsonStreamContext owner = in.hasToken(JsonToken.END_OBJECT)
                    ? in.getParsingContext()
                    : in.getParsingContext().getParent();
            Map<String, String> paths = new HashMap<>();
            required.forEach((name, field) -> {
                if (isZero(field, created)) { // a method or a subclass may have set a default
                    paths.put(name, FieldPaths.join(FieldPaths.of(owner), name));
                }
            });
            Unset.of(context).pathsByObject.put(created, paths);
            return created;
        }

        private static boolean isZero(Field field, Object owner) {
            Property property = new Property(field.getName(), TypeFactory.unknownType(), field);
            return Objects.equals(property.read(owner), property.absentValue());
        }
    }

    private static final class Tracked extends SettableBeanProperty.Delegating {
        /** The name without the prefix of {@code @JsonUnwrapped}. */
        private final String name;

        Tracked(SettableBeanProperty usual, String name) {
            super(usual);
            this.name = name;
        }

        @Override
        protected SettableBeanProperty withDelegate(SettableBeanProperty usual) {
            return new Tracked(usual, name);
        }

        @Override
        public void deserializeAndSet(JsonParser in, DeserializationContext context, Object object) throws IOException {
            Unset.of(context).remove(object, name);
            super.deserializeAndSet(in, context, object);
        }

        @Override
        public Object deserializeSetAndReturn(JsonParser in, DeserializationContext context, Object builder)
                throws IOException {
            Unset.of(context).remove(builder, name);
            return super.deserializeSetAndReturn(in, context, builder);
        }
    }

    /** A constructor may give a null a default, so a null is a mistake only once the constructor has failed. */
    private static final class OfRecord extends ValueInstantiator.Delegating {
        private final DeserializationConfig config;

        OfRecord(ValueInstantiator usual, DeserializationConfig config) {
            super(usual);
            this.config = config;
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] properties, PropertyValueBuffer values)
                throws IOException {
            Object[] arguments = values.getParameters(properties);
            try {
                return createFromObjectWith(context, arguments);
            } catch (ValueInstantiationException e) {
                String path = e.getCause() instanceof NullPointerException
                        ? Nulls.pathOfFirst(getValueClass(), arguments, config)
                        : null;
                if (path == null) {
                    throw e;
                }
                NullComponentException missing = new NullComponentException(context.getParser());
                missing.prependPath(getValueClass(), path);
                throw missing;
            }
        }
    }
}
