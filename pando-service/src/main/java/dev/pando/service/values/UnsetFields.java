package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the required fields that the JSON document being decoded has not set yet. The instance is thread-local,
 * because Jackson calls some setters without a {@link DeserializationContext} that could hold it.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class UnsetFields implements AutoCloseable {
    private static final ThreadLocal<UnsetFields> CURRENT = new ThreadLocal<>();

    /** The tracker of an enclosing decode on this thread, which {@link #close} restores; null if there is none. */
    private final @Nullable UnsetFields outer = CURRENT.get();

    private final IdentityHashMap<Object, Map<String, Pending>> byObject = new IdentityHashMap<>(2);

    /** @param name the field's name in JSON */
    record Pending(Object object, Property field, String name, String path) {
        /** A constructor, or the setter of another property, may have set the field. */
        private boolean isUnset() {
            return field.field().getDeclaringClass().isInstance(object)
                    && Objects.equals(field.read(object), field.absentValue());
        }
    }

    private UnsetFields() {}

    static UnsetFields begin() {
        UnsetFields unset = new UnsetFields();
        CURRENT.set(unset);
        return unset;
    }

    /**
     * Makes a class's deserializer report to this class. It may then decode only between {@link #begin} and
     * {@link #close}.
     *
     * @param required by their names in JSON
     */
    static void track(Map<String, Property> required, BeanDeserializerBuilder builder) {
        Map<String, Property> tracked = new HashMap<>();
        required.forEach((name, field) -> {
            SettableBeanProperty property = builder.findProperty(PropertyName.construct(name));
            if (property == null || property.isIgnorable()) {
                return;
            }
            tracked.put(name, field);
            if (!(property instanceof CreatorProperty)) {
                builder.addOrReplaceProperty(new Setter(property, name), /* allowOverride= */ true);
            }
        });
        if (!tracked.isEmpty()) {
            builder.setValueInstantiator(new Creator(builder.getValueInstantiator(), tracked));
        }
    }

    /** Returns a field that is missing, or null if there is none. */
    @Nullable Pending first() {
        return all().stream().min(Comparator.comparing(Pending::path)).orElse(null);
    }

    List<Pending> all() {
        if (byObject.isEmpty()) {
            return List.of();
        }
        return byObject.values().stream()
                .flatMap(pending -> pending.values().stream())
                .filter(Pending::isUnset)
                .toList();
    }

    private void remove(Object object, String property) {
        Map<String, Pending> pending = byObject.get(object);
        if (pending != null) {
            pending.remove(property);
            byObject.remove(object, Map.of());
        }
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }

    private static final class Creator extends ValueInstantiator.Delegating {
        private final transient Map<String, Property> required;

        Creator(ValueInstantiator usual, Map<String, Property> required) {
            super(usual);
            this.required = required;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) throws IOException {
            Object created = delegate().createUsingDefault(context);
            add(created, required, context.getParser());
            return created;
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] properties, PropertyValueBuffer values)
                throws IOException {
            Map<String, Property> unset = new HashMap<>(required);
            SettableBeanProperty[] declared = getFromObjectArguments(context.getConfig());
            for (SettableBeanProperty property : declared) { // their names have no prefix of @JsonUnwrapped
                if (values.hasParameter(property)) {
                    unset.remove(property.getName());
                }
            }
            Object created = delegate().createFromObjectWith(context, properties, values);
            add(created, unset, context.getParser());
            return created;
        }

        private static void add(Object created, Map<String, Property> unset, JsonParser in) {
            if (unset.isEmpty()) {
                return;
            }
            JsonStreamContext place = in.getParsingContext();
            String path = FieldPaths.of(in.hasToken(JsonToken.END_OBJECT) ? place : place.getParent());
            Map<String, Pending> pending = new HashMap<>();
            unset.forEach(
                    (name, field) -> pending.put(name, new Pending(created, field, name, FieldPaths.join(path, name))));
            CURRENT.get().byObject.put(created, pending);
        }
    }

    private static final class Setter extends SettableBeanProperty.Delegating {
        /** The name without the prefix of {@code @JsonUnwrapped}. */
        private final String name;

        Setter(SettableBeanProperty usual, String name) {
            super(usual);
            this.name = name;
        }

        @Override
        protected SettableBeanProperty withDelegate(SettableBeanProperty usual) {
            return new Setter(usual, name);
        }

        @Override
        public void deserializeAndSet(JsonParser in, DeserializationContext context, Object object) throws IOException {
            CURRENT.get().remove(object, name);
            super.deserializeAndSet(in, context, object);
        }

        @Override
        public Object deserializeSetAndReturn(JsonParser in, DeserializationContext context, Object builder)
                throws IOException {
            CURRENT.get().remove(builder, name);
            return super.deserializeSetAndReturn(in, context, builder);
        }

        @Override
        public void set(Object object, Object value) throws IOException {
            CURRENT.get().remove(object, name);
            super.set(object, value);
        }
    }
}
