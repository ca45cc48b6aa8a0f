package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.core.JsonParser;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Makes a mapper report a field that a request leaves out. Jackson would set a plain class's field to 0 or null, and
 * would report a record's missing component as a failure of its constructor.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class MissingFields extends BeanDeserializerModifier {
    /** A record's component is null. */
    static final class NullComponentException extends JsonMappingException {
        NullComponentException(JsonParser in) {
            super(in, Nulls.PROBLEM);
        }
    }

    /** The names that an annotation on some field keeps the mapper from reading. */
    private final transient Predicate<String> mayBeIgnored;

    private MissingFields(Predicate<String> mayBeIgnored) {
        this.mayBeIgnored = mayBeIgnored;
    }

    /** A mapper with this module may decode only between {@link UnsetFields#begin} and {@link UnsetFields#close}. */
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
        if (bean.getBeanClass().isRecord() && usual.canCreateFromObjectWith()) {
            builder.setValueInstantiator(new OfRecord(usual, config));
            return builder;
        }
        Map<String, Property> required = requiredOfClass(bean, config, builder);
        required.keySet().removeIf(mayBeIgnored);
        UnsetFields.track(required, builder);
        return builder;
    }

    /** Returns the fields that JSON must set in a plain class, by their names there. */
    static Map<String, Property> requiredOfClass(
            BeanDescription bean, MapperConfig<?> config, BeanDeserializerBuilder builder) {
        ValueInstantiator usual = builder.getValueInstantiator();
        Map<String, Property> required = parametersOf(bean, config, builder);
        AnnotatedWithParams creator =
                usual.canCreateFromObjectWith() ? usual.getWithArgsCreator() : usual.getDefaultCreator();
        if (creator instanceof AnnotatedConstructor) { // a factory may set any default
            required.putAll(requiredFieldsOf(bean, config, usual.canCreateFromObjectWith()));
        }
        return required;
    }

    /** Returns the fields that must not be null after the class's creator has run without their parameters. */
    private static Map<String, Property> parametersOf(
            BeanDescription bean, MapperConfig<?> config, BeanDeserializerBuilder builder) {
        Map<String, Property> fields = alwaysWritten(fieldsThatNeedValues(bean.getBeanClass()), bean, config);
        fields.keySet()
                .removeIf(name -> !(builder.findProperty(PropertyName.construct(name)) instanceof CreatorProperty));
        return fields;
    }

    /**
     * Returns a plain class's fields that have no default, and that its mapper always writes, by their names in JSON.
     *
     * @param hasArguments see {@link FieldDefaults#lackingIn}
     */
    static Map<String, Property> requiredFieldsOf(BeanDescription bean, MapperConfig<?> config, boolean hasArguments) {
        Class<?> type = bean.getBeanClass();
        return alwaysWritten(FieldDefaults.lackingIn(type, fieldsThatNeedValues(type), hasArguments), bean, config);
    }

    /** Kotlin's module checks its classes itself. Their class files show neither nullable types nor a default of 0. */
    private static List<Property> fieldsThatNeedValues(Class<?> type) {
        if (Types.isOfKotlin(type)) {
            return List.of();
        }
        return Property.readableOf(type).stream()
                .filter(field -> !Types.isOptional(field.field().getType()) && !Nulls.isMarked(field.field()))
                .toList();
    }

    /** Returns those of a class's fields that its mapper writes whatever their values, by their names in JSON. */
    static Map<String, Property> alwaysWritten(List<Property> fields, BeanDescription bean, MapperConfig<?> config) {
        Map<String, Property> written = new HashMap<>();
        if (bean.getObjectIdInfo() != null) { // Jackson sets an id in its own way
            return written;
        }
        JsonInclude.Value ofClass = bean.findPropertyInclusion(config.getDefaultPropertyInclusion(bean.getBeanClass()));
        for (BeanPropertyDefinition property : bean.findProperties()) {
            JsonInclude.Value inclusion = ofClass.withOverrides(inclusionOf(property, config));
            fields.stream()
                    .filter(field -> field.field().getName().equals(property.getInternalName()))
                    .filter(field -> !mayOmit(field, inclusion) && !isMarkedOrDerived(property))
                    .forEach(field -> written.put(property.getName(), field));
        }
        return written;
    }

    private static JsonInclude.Value inclusionOf(BeanPropertyDefinition property, MapperConfig<?> config) {
        JsonInclude.Value ofType =
                config.getConfigOverride(property.getRawPrimaryType()).getIncludeAsProperty();
        JsonInclude.Value stated = property.getAccessor() == null ? null : property.findInclusion();
        return JsonInclude.Value.empty().withOverrides(ofType).withOverrides(stated);
    }

    private static boolean mayOmit(Property field, JsonInclude.Value inclusion) {
        JsonInclude.Include rule = inclusion.getValueInclusion();
        boolean writesNull = rule == JsonInclude.Include.ALWAYS || rule == JsonInclude.Include.USE_DEFAULTS;
        return field.type().isPrimitive() ? JsonSchemas.mayOmit(inclusion) : !writesNull;
    }

    /** A bean often has its {@code Nullable} on the getter. A back reference is never in the JSON. */
    private static boolean isMarkedOrDerived(BeanPropertyDefinition property) {
        boolean isBackReference = property.findReferenceType() != null
                && property.findReferenceType().isBackReference();
        return isBackReference
                || (property.hasGetter() && Nulls.isMarked(property.getGetter().getAnnotated()));
    }

    /** Reports a record's null component. The constructor runs first, because it may replace a null by a default. */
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
            Object created;
            try {
                created = createFromObjectWith(context, arguments);
            } catch (ValueInstantiationException e) {
                String path = e.getCause() instanceof NullPointerException
                        ? Nulls.pathOfFirst(getValueClass(), arguments, config)
                        : null;
                if (path == null) {
                    throw e;
                }
                throw nullAt(path, context);
            }
            String path = Nulls.pathOfOwn(created, config);
            if (path != null) {
                throw nullAt(path, context);
            }
            return created;
        }

        private NullComponentException nullAt(String path, DeserializationContext context) {
            NullComponentException missing = new NullComponentException(context.getParser());
            missing.prependPath(getValueClass(), path);
            return missing;
        }
    }
}
