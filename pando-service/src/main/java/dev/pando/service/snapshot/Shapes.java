package dev.pando.service.snapshot;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.Property;
import dev.pando.service.values.Types;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the {@link Shape} of a state's class and of everything that it can refer to. Not thread-safe. */
final class Shapes {
    /** A field whose type has changed must fail the restore instead of losing a part of its value. */
    private final ObjectMapper mapper = JsonType.newMapper().disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT);

    private final Map<JavaType, Shape> known = new HashMap<>();

    Shape ofState(Class<?> state, Supplier<?> factory) {
        if (Types.isOfJdk(state)) {
            throw new IllegalArgumentException("Keep it in a field of a class of your own.");
        }
        return ofObject(mapper.constructType(state), factory);
    }

    /** Returns the application's classes and sealed types that have a shape. */
    Set<Class<?>> applicationClasses() {
        Set<Class<?>> classes = new HashSet<>();
        known.forEach((type, shape) -> {
            if (shape instanceof ObjectShape || shape instanceof SealedShape) {
                classes.add(type.getRawClass());
            }
        });
        return classes;
    }

    Shape ofField(Property field) {
        try {
            return of(field.type());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("In " + field + ": " + e.getMessage(), e);
        }
    }

    private Shape of(JavaType type) {
        Shape shape = known.get(type);
        if (shape == null) {
            shape = build(type);
            known.put(type, shape);
        }
        return shape;
    }

    private Shape build(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (Types.isOptionalNumber(raw)) {
            return new OptionalNumber(JsonType.of(type, mapper));
        } else if (raw == Locale.class) {
            return new LocaleParts(of(mapper.constructType(String.class)));
        } else if (Types.isScalar(raw) || Values.isHolder(raw) || Values.isPrimitiveArray(raw)) {
            return new WholeShape(raw, JsonType.of(type, mapper));
        } else if (raw.isArray()) {
            return new ObjectArray(raw.getComponentType(), of(type.getContentType()));
        } else if (raw == Optional.class) {
            return new OptionalValue(of(type.containedTypeOrUnknown(0)));
        } else if (Map.class.isAssignableFrom(raw)) {
            return new ContainerShape(type, List.of(of(type.getKeyType()), of(type.getContentType())));
        } else if (Collection.class.isAssignableFrom(raw)) {
            return new ContainerShape(type, List.of(of(type.getContentType())));
        } else if (Types.isOfJdk(raw)) {
            throw new IllegalArgumentException(raw.getName() + " is not supported.");
        } else if (Modifier.isAbstract(raw.getModifiers())) {
            return ofSealed(type);
        }
        return ofObject(type, null);
    }

    /** Registers the shape before its fields, which may have the same type. */
    private Shape ofObject(JavaType type, @Nullable Supplier<?> factory) {
        ObjectShape shape = new ObjectShape(type.getRawClass(), factory);
        known.put(type, shape);
        Property.allOf(type).forEach(field -> shape.add(field, ofField(field)));
        return shape;
    }

    private Shape ofSealed(JavaType type) {
        SealedShape shape = new SealedShape();
        known.put(type, shape);
        for (Class<?> subclass : SealedShape.casesOf(type.getRawClass())) {
            shape.add(subclass, of(mapper.getTypeFactory().constructSpecializedType(type, subclass, true)));
        }
        return shape;
    }

    /** A locale as {@code [TAG]}, or as its three parts if it has no exact tag. Jackson's text can lose a part. */
    private record LocaleParts(Shape text) implements Shape {
        @Override
        public void write(Object value, GraphWriter out) throws IOException {
            Locale locale = (Locale) value;
            String tag = locale.toLanguageTag();
            String[] parts = Locale.forLanguageTag(tag).equals(locale)
                    ? new String[] {tag}
                    : new String[] {locale.getLanguage(), locale.getCountry(), locale.getVariant()};
            out.json.writeArray(parts, 0, parts.length);
        }

        @Override
        public Object read(@Nullable Object initial, GraphReader in) throws IOException {
            String first = in.readTag();
            List<@Nullable Object> rest = in.readRest(List.of(text));
            return rest.isEmpty()
                    ? Locale.forLanguageTag(first)
                    : Locale.of(first, String.valueOf(rest.get(0)), String.valueOf(rest.get(1)));
        }
    }

    /** An {@code OptionalInt} or the like, in an array because Jackson writes an empty one as null. */
    private record OptionalNumber(JsonType type) implements Shape {
        @Override
        public void write(Object value, GraphWriter out) throws IOException {
            out.json.writeStartArray();
            type.write(value, out.json);
            out.json.writeEndArray();
        }

        @Override
        public @Nullable Object read(@Nullable Object initial, GraphReader in) throws IOException {
            in.require(JsonToken.START_ARRAY);
            in.json.nextToken();
            Object value = type.read(in.json);
            in.moveTo(JsonToken.END_ARRAY);
            return value;
        }
    }

    /** An {@code Optional}, as an array of its value or of null. */
    private record OptionalValue(Shape content) implements Shape {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public Object copy(Object value, @Nullable Object initial, TrialRestore trial) throws IOException {
            Object present = ((Optional<?>) value).orElse(null);
            Object copy = trial.copy(content, present, null);
            return copy == present ? value : Optional.ofNullable(copy);
        }

        @Override
        public void write(Object value, GraphWriter out) throws IOException {
            out.json.writeStartArray();
            out.write(content, ((Optional<?>) value).orElse(null));
            out.json.writeEndArray();
        }

        @Override
        public Object read(@Nullable Object initial, GraphReader in) throws IOException {
            in.require(JsonToken.START_ARRAY);
            in.json.nextToken();
            Object value = in.read(content, null);
            in.moveTo(JsonToken.END_ARRAY);
            return Optional.ofNullable(value);
        }
    }

    private record ObjectArray(Class<?> component, Shape element) implements Shape {
        @Override
        public boolean hasIdentity() {
            return true;
        }

        @Override
        public Object copy(Object value, @Nullable Object initial, TrialRestore trial) throws IOException {
            Object[] items = (Object[]) value;
            Object copy = Array.newInstance(component, items.length);
            for (int i = 0; i < items.length; i++) {
                Array.set(copy, i, trial.copy(element, items[i], null));
            }
            return copy;
        }

        @Override
        public void write(Object value, GraphWriter out) throws IOException {
            out.json.writeStartArray();
            for (Object item : (Object[]) value) {
                out.write(element, item);
            }
            out.json.writeEndArray();
        }

        @Override
        public Object read(@Nullable Object initial, GraphReader in) throws IOException {
            in.require(JsonToken.START_ARRAY);
            return in.readRest(List.of(element)).toArray((Object[]) Array.newInstance(component, 0));
        }
    }
}
