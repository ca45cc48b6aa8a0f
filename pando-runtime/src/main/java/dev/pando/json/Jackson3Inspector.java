package dev.pando.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.pando.json.TypeSurvey.Reading;
import dev.pando.json.TypeSurvey.Shape;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.TypeWrappedDeserializer;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import tools.jackson.databind.deser.std.ContainerDeserializerBase;
import tools.jackson.databind.deser.std.ReferenceTypeDeserializer;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.ser.impl.UnsupportedTypeSerializer;

/** Answers a {@link TypeSurvey} from the serializers and deserializers that a Jackson 3 mapper builds. */
record Jackson3Inspector(ObjectMapper mapper) implements TypeSurvey.Inspector<JavaType> {
    @Override
    public Shape<JavaType> shapeOf(JavaType type) {
        ValueDeserializer<?> deserializer = mapper._deserializationContext().findRootValueDeserializer(type);
        Reading reading = readingOf(deserializer);
        boolean mayBeHandled = mapper.deserializationConfig().getProblemHandlers() != null;
        return switch (reading) {
            case CONTAINER -> new Shape<>(reading, type.hasContentType() ? List.of(type.getContentType()) : List.of());
            case POLYMORPHIC -> new Shape<>(reading, subtypesOf(type));
            case BEAN -> new Shape<>(reading, propertiesOf((BeanDeserializerBase) deserializer));
            case ABSTRACT, NO_CONSTRUCTOR -> Shape.of(mayBeHandled ? Reading.OPAQUE : reading);
            case OPAQUE, UNSUPPORTED -> Shape.of(reading);
        };
    }

    private static Reading readingOf(@Nullable ValueDeserializer<?> deserializer) {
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

    private static boolean isOpaque(@Nullable ValueDeserializer<?> deserializer) {
        return deserializer instanceof ContainerDeserializerBase<?> container
                ? isOpaque(container.getContentDeserializer())
                : readingOf(deserializer) == Reading.OPAQUE;
    }

    private List<JavaType> subtypesOf(JavaType type) {
        DeserializationConfig config = mapper.deserializationConfig();
        AnnotatedClass annotated = config.classIntrospectorInstance().introspectClassAnnotations(type);
        return config.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, annotated).stream()
                .map(NamedType::getType)
                .filter(type::isTypeOrSuperTypeOf)
                .map(subclass -> subtype(type, subclass))
                .toList();
    }

    @Override
    public boolean findsNoProperties(JavaType type) {
        return mapper.isEnabled(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                && mapper._serializationContext().findValueSerializer(type) instanceof UnknownSerializer;
    }

    @Override
    public boolean canWrite(JavaType type) {
        return !findsNoProperties(type)
                && !(mapper._serializationContext().findValueSerializer(type) instanceof UnsupportedTypeSerializer);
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
