package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the JSON Schema of declared types from the serializers of their mapper, for an OpenAPI 3.1 document. It
 * collects each class and enum as a named component. A type or a property with its own serializer or format may be any
 * JSON. Not thread-safe.
 */
public final class JsonSchemas {
    public static final String REFERENCE = "#/components/schemas/";

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Ends a generic type that nests itself without end. */
    private static final int MAX_COMPONENTS = 2_000;

    private static final Map<Class<?>, Scalar> SCALARS = Map.ofEntries(
            Map.entry(Boolean.class, new Scalar("boolean", "")),
            Map.entry(Byte.class, new Scalar("integer", "int32")),
            Map.entry(Short.class, new Scalar("integer", "int32")),
            Map.entry(Integer.class, new Scalar("integer", "int32")),
            Map.entry(OptionalInt.class, new Scalar("integer", "int32")),
            Map.entry(Long.class, new Scalar("integer", "int64")),
            Map.entry(OptionalLong.class, new Scalar("integer", "int64")),
            Map.entry(BigInteger.class, new Scalar("integer", "")),
            Map.entry(Float.class, new Scalar("number", "float")),
            Map.entry(Double.class, new Scalar("number", "double")),
            Map.entry(OptionalDouble.class, new Scalar("number", "double")),
            Map.entry(BigDecimal.class, new Scalar("number", "")),
            Map.entry(UUID.class, new Scalar("string", "uuid")),
            Map.entry(Instant.class, new Scalar("string", "date-time")),
            Map.entry(OffsetDateTime.class, new Scalar("string", "date-time")),
            Map.entry(LocalDate.class, new Scalar("string", "date")),
            Map.entry(byte[].class, new Scalar("string", "byte")));

    private final String prefix;
    private final ObjectNode components;

    /** The name of each component, by its type and its case's tag. */
    private final Map<String, String> names = new HashMap<>();

    private record Scalar(String type, String format) {}

    /** The property that names the case of a sealed type, and its value for one case. */
    private record Tag(String property, String name) {
        static Tag of(Class<?> type, TypeSerializer tagging) {
            return new Tag(
                    tagging.getPropertyName(), tagging.getTypeIdResolver().idFromValueAndType(null, type));
        }
    }

    /**
     * @param prefix starts the name of each component
     * @param components receives the components, under names that it does not have yet
     */
    public JsonSchemas(String prefix, ObjectNode components) {
        this.prefix = prefix;
        this.components = components;
    }

    public ObjectNode of(JsonType type) {
        return of(type.type(), type.mapper(), null);
    }

    /** Like {@link #of(JsonType)}, for a field of a class that is not a record. Nothing keeps it from being null. */
    public ObjectNode ofField(JsonType type) {
        return type.type().isPrimitive() ? of(type) : orNull(of(type));
    }

    private static @Nullable Scalar scalarOf(Class<?> type) {
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        Scalar scalar = SCALARS.get(boxed);
        boolean isText = scalar == null && Types.isScalar(boxed) && boxed != Void.class;
        return isText ? new Scalar("string", "") : scalar;
    }

    /** Describes the values of a class for an error message, as in "an integer". */
    static String nounOf(Class<?> type) {
        Scalar scalar = scalarOf(type);
        if (scalar == null) {
            return type.isArray() || Collection.class.isAssignableFrom(type) ? "an array" : "an object";
        }
        return switch (scalar.type) {
            case "boolean" -> "true or false";
            case "integer" -> "an integer";
            case "number" -> "a number";
            default -> type == String.class ? "a string" : "a string that holds " + exampleOf(type);
        };
    }

    private static String exampleOf(Class<?> type) {
        if (type == byte[].class) {
            return "Base64";
        }
        String form = type.getPackageName().equals("java.time") ? ", in the form of ISO 8601" : "";
        return "a value of type " + type.getSimpleName() + form;
    }

    /** @param declared the type with its annotations, or null if it is not that of a field */
    private ObjectNode of(JavaType type, ObjectMapper mapper, @Nullable AnnotatedType declared) {
        Class<?> raw = type.getRawClass();
        Scalar scalar = scalarOf(raw);
        if (raw.isEnum()) {
            return reference(raw.getName(), type, () -> ofEnum(raw, mapper));
        } else if (scalar != null) {
            return Types.isOptionalNumber(raw) ? orNull(ofScalar(scalar)) : ofScalar(scalar);
        } else if (raw == Optional.class) {
            return orNull(ofContent(type.containedTypeOrUnknown(0), mapper, declared));
        } else if (type.isMapLikeType()) {
            return typed("object").set("additionalProperties", ofContent(type.getContentType(), mapper, declared));
        } else if (type.isArrayType() || type.isCollectionLikeType()) {
            return typed("array").set("items", ofContent(type.getContentType(), mapper, declared));
        }
        return Types.isOfJdk(raw) ? NODES.objectNode() : ofClass(type, mapper, ownTagOf(type, mapper));
    }

    /** Returns the schema of the elements or values in a container. */
    private ObjectNode ofContent(JavaType type, ObjectMapper mapper, @Nullable AnnotatedType container) {
        AnnotatedType declared = contentOf(container);
        ObjectNode schema = of(type, mapper, declared);
        return declared != null && Nulls.isMarked(declared) ? orNull(schema) : schema;
    }

    private static @Nullable AnnotatedType contentOf(@Nullable AnnotatedType container) {
        if (container instanceof AnnotatedParameterizedType generic) {
            AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
            return arguments.length == 0 ? null : arguments[arguments.length - 1];
        }
        return container instanceof AnnotatedArrayType array ? array.getAnnotatedGenericComponentType() : null;
    }

    /** Returns the tag that a concrete class has even where its sealed type is not the declared one, or else null. */
    private static @Nullable Tag ownTagOf(JavaType type, ObjectMapper mapper) {
        TypeSerializer tagging = type.isConcrete() ? taggingOf(type, mapper) : null;
        if (tagging == null || tagging.getTypeInclusion() != JsonTypeInfo.As.PROPERTY) {
            return null;
        }
        return Tag.of(type.getRawClass(), tagging);
    }

    private static @Nullable TypeSerializer taggingOf(JavaType type, ObjectMapper mapper) {
        try {
            return mapper.getSerializerProviderInstance().findTypeSerializer(type);
        } catch (JsonMappingException e) {
            return null;
        }
    }

    private static ObjectNode typed(String type) {
        return NODES.objectNode().put("type", type);
    }

    private static ObjectNode ofScalar(Scalar scalar) {
        return scalar.format.isEmpty() ? typed(scalar.type) : typed(scalar.type).put("format", scalar.format);
    }

    private static ObjectNode ofEnum(Class<?> type, ObjectMapper mapper) {
        ArrayNode constants = NODES.arrayNode();
        Stream.of(type.getEnumConstants()).forEach(constant -> constants.add(mapper.<JsonNode>valueToTree(constant)));
        ObjectNode schema = constants.path(0).isTextual() ? typed("string") : NODES.objectNode();
        return schema.set("enum", constants);
    }

    private static ObjectNode orNull(ObjectNode schema) {
        if (schema.isEmpty() || schema.has("anyOf")) {
            return schema; // it allows null already
        }
        ObjectNode either = NODES.objectNode();
        either.putArray("anyOf").add(schema).add(typed("null"));
        return either;
    }

    /** @param tag null unless the class is a case of a sealed type */
    private ObjectNode ofClass(JavaType type, ObjectMapper mapper, @Nullable Tag tag) {
        return reference(type.toCanonical() + " " + tag, type, () -> componentOf(type, mapper, tag));
    }

    /** Returns a reference to a component, and adds the component if its key is new. */
    private ObjectNode reference(String key, JavaType type, Supplier<ObjectNode> content) {
        String name = names.get(key);
        if (name == null && names.size() >= MAX_COMPONENTS) {
            return NODES.objectNode();
        }
        if (name == null) {
            name = unusedName(prefix + nameOf(type));
            names.put(key, name);
            ObjectNode component = components.putObject(name); // before its parts, which may refer to it
            component.setAll(content.get());
        }
        return NODES.objectNode().put("$ref", REFERENCE + name);
    }

    private static String nameOf(JavaType type) {
        String arguments = type.getBindings().getTypeParameters().stream()
                .map(argument -> argument.getRawClass().getSimpleName())
                .collect(Collectors.joining());
        return (type.getRawClass().getSimpleName() + arguments).replaceAll("[^A-Za-z0-9]", "");
    }

    private String unusedName(String wanted) {
        String name = wanted;
        for (int number = 2; components.has(name); number++) {
            name = wanted + number;
        }
        return name;
    }

    private ObjectNode componentOf(JavaType type, ObjectMapper mapper, @Nullable Tag tag) {
        SerializerProvider serializers = mapper.getSerializerProviderInstance();
        AnnotatedMember whole = mapper.getSerializationConfig().introspect(type).findJsonValueAccessor();
        if (whole != null) {
            return of(whole.getType(), mapper, null);
        }
        TypeSerializer tagging = type.isConcrete() ? null : taggingOf(type, mapper);
        if (tagging != null) {
            return ofCases(type, mapper, tagging);
        }
        try {
            JsonSerializer<?> serializer = serializers.findValueSerializer(type);
            if (serializer instanceof BeanSerializerBase bean) {
                return ofProperties(type, mapper, bean, tag);
            }
        } catch (JsonMappingException e) {
            // The declaration has checked the type, so this concerns only a part that its mapper handles differently.
        }
        return NODES.objectNode();
    }

    private ObjectNode ofCases(JavaType type, ObjectMapper mapper, TypeSerializer tagging) {
        ObjectNode schema = NODES.objectNode();
        if (!type.getRawClass().isSealed() || tagging.getTypeInclusion() != JsonTypeInfo.As.PROPERTY) {
            return schema;
        }
        ArrayNode cases = schema.putArray("oneOf");
        ObjectNode mapping = schema.putObject("discriminator")
                .put("propertyName", tagging.getPropertyName())
                .putObject("mapping");
        for (Class<?> found : Types.casesOf(type.getRawClass()).toList()) {
            if (found.isEnum()) {
                return NODES.objectNode(); // an enum's constant has no property for the tag
            }
            Tag tag = Tag.of(found, tagging);
            ObjectNode reference = ofClass(mapper.constructType(found), mapper, tag);
            cases.add(reference);
            mapping.put(tag.name, reference.path("$ref").asText());
        }
        return schema;
    }

    private ObjectNode ofProperties(JavaType type, ObjectMapper mapper, BeanSerializerBase bean, @Nullable Tag tag) {
        ObjectNode schema = typed("object");
        ObjectNode properties = schema.putObject("properties");
        ArrayNode required = NODES.arrayNode();
        if (tag != null) {
            properties.set(
                    tag.property, typed("string").set("enum", NODES.arrayNode().add(tag.name)));
            required.add(tag.property);
        }
        bean.properties().forEachRemaining(property -> {
            Class<?> raw = property.getType().getRawClass();
            boolean isOptional = raw == Optional.class || Types.isOptionalNumber(raw);
            boolean isNullable = type.isRecordType()
                    ? Nulls.mayBeNull(type.getRawClass(), property.getMember().getName())
                    : !raw.isPrimitive();
            ObjectNode part = ofProperty(property, mapper);
            properties.set(property.getName(), isNullable ? orNull(part) : part);
            if (type.isRecordType() && !isOptional && !isNullable) {
                required.add(property.getName());
            }
        });
        return required.isEmpty() ? schema : schema.set("required", required);
    }

    private ObjectNode ofProperty(PropertyWriter property, ObjectMapper mapper) {
        boolean hasOwnFormat =
                property.getAnnotation(JsonSerialize.class) != null || property.getAnnotation(JsonFormat.class) != null;
        if (hasOwnFormat) {
            return NODES.objectNode();
        }
        Member member = property.getMember().getMember();
        AnnotatedType declared = null;
        if (member instanceof Field field) {
            declared = field.getAnnotatedType();
        } else if (member instanceof Method getter) {
            declared = getter.getAnnotatedReturnType();
        }
        return of(property.getType(), mapper, declared);
    }
}
