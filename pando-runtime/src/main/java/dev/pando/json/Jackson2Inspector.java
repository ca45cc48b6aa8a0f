package dev.pando.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.TypeWrappedDeserializer;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.impl.UnsupportedTypeSerializer;
import dev.pando.json.TypeSurvey.Reading;
import dev.pando.json.TypeSurvey.Shape;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers a {@link TypeSurvey} from the serializers and deserializers that a Jackson 2 mapper builds. */
record Jackson2Inspector(ObjectMapper mapper) implements TypeSurvey.Inspector<JavaType> {
    @Override
    public Shape<JavaType> shapeOf(JavaType type) throws JsonMappingException {
        JsonDeserializer<?> deserializer = deserializerOf(type);
        Reading reading = readingOf(deserializer);
        boolean mayBeHandled = mapper.getDeserializationConfig().getProblemHandlers() != null;
        return switch (reading) {
            case CONTAINER -> new Shape<>(reading, type.hasContentType() ? List.of(type.getContentType()) : List.of());
            case POLYMORPHIC -> new Shape<>(reading, subtypesOf(type));
            case BEAN -> new Shape<>(reading, propertiesOf((BeanDeserializerBase) deserializer));
            case ABSTRACT, NO_CONSTRUCTOR -> Shape.of(mayBeHandled ? Reading.OPAQUE : reading);
            case OPAQUE, UNSUPPORTED -> Shape.of(reading);
        };
    }

    private JsonDeserializer<?> deserializerOf(JavaType type) throws JsonMappingException {
        DefaultDeserializationContext blueprint = (DefaultDeserializationContext) mapper.getDeserializationContext();
        return blueprint.createDummyInstance(mapper.getDeserializationConfig()).findRootValueDeserializer(type);
    }

    private JsonSerializer<?> serializerOf(JavaType type) throws JsonMappingException {
        return mapper.getSerializerProviderInstance().findValueSerializer(type);
    }

    private static Reading readingOf(@Nullable JsonDeserializer<?> deserializer) {
        if (deserializer instanceof TypeWrappedDeserializer) {
            return Reading.POLYMORPHIC;
        }
        if (deserializer instanceof ContainerDeserializerBase || deserializer instanceof ReferenceTypeDeserializer) {
            return Reading.CONTAINER;
        }
        if (deserializer instanceof AbstractDeserializer) {
            return Reading.ABSTRACT;
        }
        if (deserializer instanceof BeanDeserializerBase bean) {
            return readingWith(bean.getValueInstantiator());
        }
        return deserializer instanceof UnsupportedTypeDeserializer ? Reading.UNSUPPORTED : Reading.OPAQUE;
    }

    private static Reading readingWith(ValueInstantiator creators) {
        // A mapper that knows the names of parameters also picks the constructor of an abstract class.
        if (creators.getWithArgsCreator() instanceof AnnotatedConstructor constructor
                && Modifier.isAbstract(constructor.getDeclaringClass().getModifiers())) {
            return Reading.ABSTRACT;
        }
        boolean canCreate =
                creators.canInstantiate() || creators.canCreateFromBigDecimal() || creators.canCreateFromBigInteger();
        return canCreate ? Reading.BEAN : Reading.NO_CONSTRUCTOR;
    }

    /** Omits a property that has a deserializer or type information of its own. */
    private static List<JavaType> propertiesOf(BeanDeserializerBase bean) {
        List<SettableBeanProperty> properties = new ArrayList<>();
        bean.properties().forEachRemaining(properties::add);
        bean.creatorProperties().forEachRemaining(properties::add);
        return properties.stream()
                .filter(property -> property.getAnnotation(JsonTypeInfo.class) == null)
                .filter(property -> !isOpaque(property.getValueDeserializer()))
                .map(SettableBeanProperty::getType)
                .toList();
    }

    private static boolean isOpaque(@Nullable JsonDeserializer<?> deserializer) {
        return deserializer instanceof ContainerDeserializerBase<?> container
                ? isOpaque(container.getContentDeserializer())
                : readingOf(deserializer) == Reading.OPAQUE;
    }

    private List<JavaType> subtypesOf(JavaType type) {
        DeserializationConfig config = mapper.getDeserializationConfig();
        AnnotatedClass annotated = config.introspectClassAnnotations(type).getClassInfo();
        return mapper.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, annotated).stream()
                .map(NamedType::getType)
                .filter(type::isTypeOrSuperTypeOf)
                .map(subclass -> subtype(type, subclass))
                .toList();
    }

    @Override
    public boolean findsNoProperties(JavaType type) throws JsonMappingException {
        return mapper.isEnabled(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                && serializerOf(type) instanceof UnknownSerializer;
    }

    @Override
    public boolean canWrite(JavaType type) throws JsonMappingException {
        return !findsNoProperties(type) && !(serializerOf(type) instanceof UnsupportedTypeSerializer);
    }

    /** Returns whether the mapper has neither a serializer nor a deserializer that was made for a class of the JDK. */
    boolean lacks(Class<?> jdkClass) {
        JavaType type = mapper.constructType(jdkClass);
        try {
            JsonSerializer<?> serializer = serializerOf(type);
            boolean lacksSerializer = serializer instanceof UnsupportedTypeSerializer
                    || serializer instanceof BeanSerializer; // older versions take an Optional for a bean
            Reading reading = readingOf(deserializerOf(type));
            return lacksSerializer && reading != Reading.OPAQUE && reading != Reading.CONTAINER;
        } catch (JsonMappingException | RuntimeException e) { // Jackson tried to open the JDK's private members
            return true;
        }
    }

    @Override
    public Class<?> classOf(JavaType type) {
        return type.getRawClass();
    }

    @Override
    public JavaType subtype(JavaType type, Class<?> subclass) {
        return mapper.getTypeFactory().constructSpecializedType(type, subclass, /* relaxedCompatibilityCheck= */ true);
    }
}
