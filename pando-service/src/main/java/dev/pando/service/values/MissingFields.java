package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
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

    /** The names that an annotation on some field keeps the mapper from reading. */
    private final transient Predicate<String> mayBeIgnored;

    /** The fields that one request has yet to set. Jackson sets some without a context, so they belong to the thread. */
    static final class Unset implements AutoCloseable {
        private static final ThreadLocal<Unset> CURRENT = new ThreadLocal<>();

        private final IdentityHashMap<Object, Map<String, Pending>> byObject = new IdentityHashMap<>();

        private record Pending(Object object, Property field, String path) {
            /** A setter of another property may have set the field. */
            boolean isZero() {
                return Objects.equals(field.read(object), field.absentValue());
            }
        }

        static Unset begin() {
            Unset unset = new Unset();
            CURRENT.set(unset);
            return unset;
        }

        private void remove(Object object, String property) {
            Map<String, Pending> pending = byObject.get(object);
            if (pending != null) {
                pending.remove(property);
                byObject.remove(object, Map.of());
            }
        }

        /** Returns the path of a field that is missing, or null if there is none. */
        @Nullable String first() {
            return byObject.values().stream()
                    .flatMap(pending -> pending.values().stream())
                    .filter(Pending::isZero)
                    .map(Pending::path)
                    .min(Comparator.naturalOrder())
                    .orElse(null);
        }

        @Override
        public void close() {
            CURRENT.remove();
        }
    }

    private MissingFields(Predicate<String> mayBeIgnored) {
        this.mayBeIgnored = mayBeIgnored;
    }

    /** Its mapper may decode only between {@link Unset#begin} and {@link Unset#close}. */
    static Module moduleFor(JavaType request) {
        List<Field> fields = Types.partsWithFieldsOf(request).stream()
                .flatMap(part -> Property.readableOf(part).stream())
                .map(Property::field)
                .toList();
        return new SimpleModule("pando-missing-fields")
                .setDeserializerModifier(
                        new MissingFields(name -> fields.stream().anyMatch(field -> ignores(field, name))));
    }

    private static boolean ignores(Field field, String name) {
        JsonIgnoreProperties ignored = field.getAnnotation(JsonIgnoreProperties.class);
        JsonIncludeProperties included = field.getAnnotation(JsonIncludeProperties.class);
        return (ignored != null && List.of(ignored.value()).contains(name))
                || (included != null && !List.of(included.value()).contains(name));
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
        ValueInstantiator usual = builder.getValueInstantiator();
        AnnotatedWithParams creator =
                usual.canCreateFromObjectWith() ? usual.getWithArgsCreator() : usual.getDefaultCreator();
        if (bean.getBeanClass().isRecord() && usual.canCreateFromObjectWith()) {
            builder.setValueInstantiator(new OfRecord(usual, config));
        } else if (creator instanceof AnnotatedConstructor) { // a factory may set any default
            track(requiredFieldsOf(bean, config, usual.canCreateFromObjectWith()), builder);
        }
        return builder;
    }

    private void track(Map<String, Property> candidates, BeanDeserializerBuilder builder) {
        Map<String, Property> required = new HashMap<>();
        candidates.forEach((name, field) -> {
            SettableBeanProperty property = builder.findProperty(PropertyName.construct(name));
            if (property != null && !(property instanceof CreatorProperty) && !mayBeIgnored.test(name)) {
                required.put(name, field);
                builder.addOrReplaceProperty(new Tracked(property, name), /* allowOverride= */ true);
            }
        });
        if (!required.isEmpty()) {
            builder.setValueInstantiator(new OfClass(builder.getValueInstantiator(), required));
        }
    }

    /**
     * Returns a plain class's fields that have no default, and that its mapper always writes, by their names in JSON.
     *
     * @param hasArguments see {@link FieldDefaults#lackingIn}
     */
    static Map<String, Property> requiredFieldsOf(BeanDescription bean, MapperConfig<?> config, boolean hasArguments) {
        Map<String, Property> required = new HashMap<>();
        if (bean.getObjectIdInfo() != null) { // Jackson sets an id in its own way
            return required;
        }
        List<Property> fields = FieldDefaults.lackingIn(bean.getBeanClass(), hasArguments);
        JsonInclude.Value ofClass = bean.findPropertyInclusion(config.getDefaultPropertyInclusion(bean.getBeanClass()));
        for (BeanPropertyDefinition property : bean.findProperties()) {
            JsonInclude.Value inclusion =
                    property.getAccessor() == null ? ofClass : ofClass.withOverrides(property.findInclusion());
            fields.stream()
                    .filter(field -> field.field().getName().equals(property.getInternalName())
                            && !JsonSchemas.mayOmit(inclusion))
                    .forEach(field -> required.put(property.getName(), field));
        }
        return required;
    }

    private static final class OfClass extends ValueInstantiator.Delegating {
        private final transient Map<String, Property> required;

        OfClass(ValueInstantiator usual, Map<String, Property> required) {
            super(usual);
            this.required = required;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) throws IOException {
            return track(super.createUsingDefault(context), context.getParser());
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] properties, PropertyValueBuffer values)
                throws IOException {
            return track(super.createFromObjectWith(context, properties, values), context.getParser());
        }

        private Object track(Object created, JsonParser in) {
            JsonStreamContext place = in.getParsingContext();
            String path = FieldPaths.of(in.hasToken(JsonToken.END_OBJECT) ? place : place.getParent());
            Map<String, Unset.Pending> pending = new HashMap<>();
            required.forEach(
                    (name, field) -> pending.put(name, new Unset.Pending(created, field, FieldPaths.join(path, name))));
            Unset.CURRENT.get().byObject.put(created, pending);
            return created;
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
            Unset.CURRENT.get().remove(object, name);
            super.deserializeAndSet(in, context, object);
        }

        @Override
        public Object deserializeSetAndReturn(JsonParser in, DeserializationContext context, Object builder)
                throws IOException {
            Unset.CURRENT.get().remove(builder, name);
            return super.deserializeSetAndReturn(in, context, builder);
        }

        @Override
        public void set(Object object, Object value) throws IOException {
            Unset.CURRENT.get().remove(object, name);
            super.set(object, value);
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
