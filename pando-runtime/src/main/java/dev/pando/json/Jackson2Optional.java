package dev.pando.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module.SetupContext;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.ser.std.ReferenceTypeSerializer;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.type.TypeBindings;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.type.TypeModifier;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.lang.reflect.Type;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Declares {@link Optional} to Jackson 2 as a reference type. Jackson then applies the content's annotations and type
 * tags, as it does for a list's elements.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class Jackson2Optional {
    private Jackson2Optional() {}

    static void addTo(SetupContext context) {
        context.addTypeModifier(new AsReference());
        context.addSerializers(new Writers());
        context.addDeserializers(new Readers());
    }

    private static final class AsReference extends TypeModifier {
        @Override
        public JavaType modifyType(JavaType type, Type declared, TypeBindings bindings, TypeFactory types) {
            boolean isPlainOptional = type.hasRawClass(Optional.class) && !type.isReferenceType();
            return isPlainOptional ? ReferenceType.upgradeFrom(type, type.containedTypeOrUnknown(0)) : type;
        }
    }

    private static final class Writers extends Serializers.Base {
        @Override
        public @Nullable JsonSerializer<?> findReferenceSerializer(
                SerializationConfig config,
                ReferenceType type,
                BeanDescription description,
                TypeSerializer tags,
                JsonSerializer<Object> content) {
            return type.hasRawClass(Optional.class) ? new Writer(type, tags, content) : null;
        }
    }

    private static final class Readers extends Deserializers.Base {
        @Override
        public @Nullable JsonDeserializer<?> findReferenceDeserializer(
                ReferenceType type,
                DeserializationConfig config,
                BeanDescription description,
                TypeDeserializer tags,
                JsonDeserializer<?> content) {
            return type.hasRawClass(Optional.class) ? new Reader(type, tags, content) : null;
        }
    }

    private static final class Writer extends ReferenceTypeSerializer<Optional<?>> {
        Writer(ReferenceType type, TypeSerializer tags, JsonSerializer<Object> content) {
            super(type, /* staticTyping= */ false, tags, content);
        }

        private Writer(
                Writer base,
                BeanProperty property,
                TypeSerializer tags,
                JsonSerializer<?> content,
                NameTransformer names,
                Object omitted,
                boolean omitsNulls) {
            super(base, property, tags, content, names, omitted, omitsNulls);
        }

        @Override
        protected Writer withResolved(
                BeanProperty property, TypeSerializer tags, JsonSerializer<?> content, NameTransformer names) {
            return new Writer(this, property, tags, content, names, _suppressableValue, _suppressNulls);
        }

        @Override
        public Writer withContentInclusion(Object omitted, boolean omitsNulls) {
            return new Writer(this, _property, _valueTypeSerializer, _valueSerializer, _unwrapper, omitted, omitsNulls);
        }

        @Override
        protected boolean _isValuePresent(Optional<?> optional) {
            return optional.isPresent();
        }

        @Override
        protected Object _getReferenced(Optional<?> optional) {
            return optional.orElseThrow();
        }

        @Override
        protected @Nullable Object _getReferencedIfPresent(Optional<?> optional) {
            return optional.orElse(null);
        }
    }

    private static final class Reader extends ReferenceTypeDeserializer<Optional<?>> {
        Reader(JavaType type, TypeDeserializer tags, JsonDeserializer<?> content) {
            super(type, null, tags, content);
        }

        @Override
        protected Reader withResolved(TypeDeserializer tags, JsonDeserializer<?> content) {
            return new Reader(_fullType, tags, content);
        }

        @Override
        public Optional<?> getNullValue(DeserializationContext context) {
            return Optional.empty();
        }

        @Override
        public Optional<?> referenceValue(@Nullable Object content) {
            return Optional.ofNullable(content);
        }

        @Override
        public Optional<?> updateReference(Optional<?> former, @Nullable Object content) {
            return referenceValue(content);
        }

        @Override
        public @Nullable Object getReferenced(Optional<?> optional) {
            return optional.orElse(null);
        }
    }
}
