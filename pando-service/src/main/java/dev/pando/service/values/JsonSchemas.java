package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyMetadata;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.jsontype.impl.ClassNameIdResolver;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.impl.BeanAsArraySerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializerBase;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the JSON Schema of declared types from the serializers of their mapper, for an OpenAPI 3.1 document. It
 * collects each class and enum as a named component. A class with the application's own serializer may be any JSON. Not
 * thread-safe.
 *
 * <p>A result may deviate from its schema: a double that is not finite is a string, a time beyond the year 9999 has no
 * RFC 3339 form, and nothing checks that a required component is not null.
 */
public final class JsonSchemas {
    public static final String REFERENCE = "#/components/schemas/";

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Ends a generic type that nests itself without end. */
    private static final int MAX_COMPONENTS = 2_000;

    private static final Map<Class<?>, Class<?>> OPTIONAL_NUMBERS = Map.of(
            OptionalInt.class, Integer.class, OptionalLong.class, Long.class, OptionalDouble.class, Double.class);

    private final String prefix;
    private final ObjectNode components;

    /** The name of each component, by all that decides its content. */
    private final Map<String, String> names = new HashMap<>();

    /**
     * Where a value is written.
     *
     * @param property the property that holds the value, or its container; null at the root
     * @param declared the value's type with its annotations; null if it is not that of a field
     */
    private record Place(
            ObjectMapper mapper,
            SerializerProvider serializers,
            @Nullable BeanProperty property,
            @Nullable AnnotatedType declared) {
        static Place rootOf(ObjectMapper mapper) {
            return new Place(mapper, mapper.getSerializerProviderInstance(), null, null);
        }

        Place of(BeanProperty part) {
            Member member = part.getMember() == null ? null : part.getMember().getMember();
            AnnotatedType type = null;
            if (member instanceof Field field) {
                type = field.getAnnotatedType();
            } else if (member instanceof Method getter) {
                type = getter.getAnnotatedReturnType();
            }
            return new Place(mapper, serializers, part, type);
        }

        /** Returns the place of the elements or values of the container that is here. */
        Place content() {
            AnnotatedType type = null;
            if (declared instanceof AnnotatedParameterizedType generic) {
                AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
                type = arguments.length == 0 ? null : arguments[arguments.length - 1];
            } else if (declared instanceof AnnotatedArrayType array) {
                type = array.getAnnotatedGenericComponentType();
            }
            return new Place(mapper, serializers, property, type);
        }

        JsonSerializer<Object> serializerOf(JavaType type) throws JsonMappingException {
            return serializers.findContentValueSerializer(type, property);
        }
    }

    /** The property that names the case of a polymorphic type, and its value for one case. */
    private record Tag(String property, String name) {}

    private interface Content {
        ObjectNode describe() throws JsonMappingException;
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
        Place root = Place.rootOf(type.mapper());
        return orAny(() -> of(type.type(), root));
    }

    /** Like {@link #of(JsonType)}, for a field of a class that is not a record. Nothing keeps it from being null. */
    public ObjectNode ofField(JsonType type) {
        return type.type().isPrimitive() ? of(type) : orNull(of(type));
    }

    /** The declaration has checked the type, so a failure concerns only a part that its mapper handles differently. */
    private static ObjectNode orAny(Content content) {
        try {
            return content.describe();
        } catch (JsonMappingException e) {
            return NODES.objectNode();
        }
    }

    private ObjectNode of(JavaType type, Place place) throws JsonMappingException {
        return of(type, place.serializerOf(type), place.serializers.findTypeSerializer(type), place);
    }

    private ObjectNode of(
            JavaType type, JsonSerializer<Object> serializer, @Nullable TypeSerializer tagging, Place place)
            throws JsonMappingException {
        Class<?> raw = type.getRawClass();
        if (ScalarSchemas.covers(raw)) {
            return ofScalar(type, serializer, tagging, place);
        }
        JsonSerializer<?> writer = serializer;
        if (writer instanceof ToStringSerializerBase) {
            return typed("string");
        }
        if (Types.isOfApplication(writer) || writer instanceof StdDelegatingSerializer) {
            return NODES.objectNode();
        }
        if (OPTIONAL_NUMBERS.containsKey(raw)) {
            return orNull(of(place.mapper.constructType(OPTIONAL_NUMBERS.get(raw)), Place.rootOf(place.mapper)));
        }
        if (raw == Optional.class) {
            return orNull(ofContent(type.containedTypeOrUnknown(0), place));
        }
        if (tagging != null) {
            return type.isContainerType() || Types.isOfJdk(raw) ? NODES.objectNode() : ofCases(type, tagging, place);
        }
        return ofUntagged(type, writer, null, place);
    }

    private ObjectNode ofScalar(
            JavaType type, JsonSerializer<Object> serializer, @Nullable TypeSerializer tagging, Place place) {
        ObjectNode schema = ScalarSchemas.of(type.getRawClass(), (sample, out) -> {
            if (tagging == null) {
                serializer.serialize(sample, out, place.serializers);
            } else {
                serializer.serializeWithType(sample, out, place.serializers, tagging);
            }
        });
        return type.isEnumType() ? reference(type.toCanonical() + schema, type, () -> schema) : schema;
    }

    /** @param tag null unless the class is a case whose tag is one of its properties */
    private ObjectNode ofUntagged(JavaType type, JsonSerializer<?> serializer, @Nullable Tag tag, Place place)
            throws JsonMappingException {
        if (serializer instanceof BeanAsArraySerializer) {
            return typed("array");
        }
        if (serializer instanceof BeanSerializerBase bean) {
            List<String> properties =
                    writersOf(bean).stream().map(PropertyWriter::getName).toList();
            return bean.usesObjectId()
                    ? NODES.objectNode()
                    : reference(
                            type.toCanonical() + tag + properties, type, () -> ofProperties(type, bean, tag, place));
        }
        AnnotatedMember whole = Types.isOfJdk(type.getRawClass())
                ? null
                : place.serializers.getConfig().introspect(type).findJsonValueAccessor();
        if (whole != null) {
            Place accessor = place.of(new BeanProperty.Std(
                    PropertyName.NO_NAME, whole.getType(), null, whole, PropertyMetadata.STD_OPTIONAL));
            return tag != null || whole.hasAnnotation(JsonSerialize.class)
                    ? NODES.objectNode()
                    : reference(type.toCanonical(), type, () -> of(whole.getType(), accessor));
        }
        if (Types.isOfApplication(serializer)) {
            return NODES.objectNode();
        }
        if (type.isMapLikeType()) {
            return typed("object").set("additionalProperties", ofContent(type.getContentType(), place));
        }
        return type.isArrayType() || type.isCollectionLikeType() ? ofArray(type, place) : NODES.objectNode();
    }

    private ObjectNode ofArray(JavaType type, Place place) throws JsonMappingException {
        JavaType element = type.getContentType();
        // Jackson writes the elements of a primitive array itself, whatever serializer or format their type has.
        ObjectNode items =
                element.isPrimitive() ? ScalarSchemas.ofPlain(element.getRawClass()) : ofContent(element, place);
        ObjectNode array = typed("array").set("items", items);
        JsonFormat.Value format = place.property == null
                ? JsonFormat.Value.empty()
                : place.property.findPropertyFormat(place.serializers.getConfig(), type.getRawClass());
        boolean unwraps = Objects.requireNonNullElse(
                format.getFeature(JsonFormat.Feature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED),
                place.serializers.isEnabled(SerializationFeature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED));
        return unwraps ? anyOf(List.of(array, items)) : array;
    }

    /** Returns the schema of the elements or values in a container. */
    private ObjectNode ofContent(JavaType type, Place container) throws JsonMappingException {
        Place place = container.content();
        AnnotatedMember member = place.property == null ? null : place.property.getMember();
        AnnotationIntrospector annotations = place.serializers.getAnnotationIntrospector();
        Object stated = member == null ? null : annotations.findContentSerializer(member);
        ObjectNode schema;
        if (member != null && annotations.findSerializationContentConverter(member) != null) {
            schema = NODES.objectNode();
        } else if (stated != null) {
            schema = of(type, place.serializers.serializerInstance(member, stated), null, place);
        } else if (type.getTypeHandler() instanceof TypeSerializer tagging) {
            schema = of(type, place.serializerOf(type), tagging, place);
        } else {
            schema = of(type, place);
        }
        return place.declared != null && Nulls.isMarked(place.declared) ? orNull(schema) : schema;
    }

    private static ObjectNode typed(String type) {
        return NODES.objectNode().put("type", type);
    }

    private static ObjectNode anyOf(List<ObjectNode> schemas) {
        ObjectNode either = NODES.objectNode();
        either.putArray("anyOf").addAll(schemas);
        return either;
    }

    private static ObjectNode orNull(ObjectNode schema) {
        boolean allowsNull = schema.isEmpty() || schema.at("/anyOf/1").equals(typed("null"));
        return allowsNull ? schema : anyOf(List.of(schema, typed("null")));
    }

    /** Returns a reference to a component, and adds the component if its key is new. */
    private ObjectNode reference(String key, JavaType type, Content content) {
        String name = names.get(key);
        if (name == null && names.size() >= MAX_COMPONENTS) {
            return NODES.objectNode();
        }
        if (name == null) {
            name = unusedName(prefix + nameOf(type));
            names.put(key, name);
            ObjectNode component = components.putObject(name); // before its parts, which may refer to it
            component.setAll(orAny(content));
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

    private ObjectNode ofCases(JavaType type, TypeSerializer tagging, Place place) throws JsonMappingException {
        List<JavaType> cases = casesOf(type, place);
        if (cases.equals(List.of(type)) && type.isFinal()) {
            return ofCase(type, tagging, place);
        }
        if (cases.isEmpty()
                || (cases.equals(List.of(type)) && tagging.getTypeIdResolver() instanceof ClassNameIdResolver)) {
            return NODES.objectNode(); // any subclass may be a case
        }
        String key = type.toCanonical() + tagging.getTypeInclusion() + tagging.getPropertyName();
        return reference(key, type, () -> ofChoice(cases, tagging, place));
    }

    private static List<JavaType> casesOf(JavaType type, Place place) {
        SerializationConfig config = place.serializers.getConfig();
        AnnotatedMember member = place.property == null ? null : place.property.getMember();
        Stream<Class<?>> registered =
                config.getSubtypeResolver().collectAndResolveSubtypesByClass(config, member, type).stream()
                        .<Class<?>>map(NamedType::getType)
                        .filter(type.getRawClass()::isAssignableFrom)
                        .sorted(Comparator.comparing(Class::getName));
        return Stream.concat(Stream.of(type.getRawClass()), registered)
                .flatMap(Types::casesOf)
                .distinct()
                .map(found -> specialized(type, found, config))
                .toList();
    }

    /** Passes the arguments of a generic type to one of its cases. */
    private static JavaType specialized(JavaType type, Class<?> found, SerializationConfig config) {
        try {
            return config.constructSpecializedType(type, found);
        } catch (IllegalArgumentException e) { // the case has fixed other arguments
            return config.constructType(found);
        }
    }

    private ObjectNode ofChoice(List<JavaType> cases, TypeSerializer tagging, Place place) throws JsonMappingException {
        List<ObjectNode> schemas = new ArrayList<>();
        for (JavaType found : cases) {
            schemas.add(ofCase(found, tagging, place));
        }
        boolean areTagged = tagging.getTypeInclusion() == JsonTypeInfo.As.PROPERTY
                && cases.stream().noneMatch(JavaType::isEnumType)
                && schemas.stream().allMatch(schema -> schema.has("$ref"));
        if (!areTagged) {
            return anyOf(schemas);
        }

        ObjectNode choice = NODES.objectNode();
        choice.putArray("oneOf").addAll(schemas);
        ObjectNode mapping = choice.putObject("discriminator")
                .put("propertyName", tagging.getPropertyName())
                .putObject("mapping");
        for (int i = 0; i < cases.size(); i++) {
            mapping.set(idOf(cases.get(i), tagging), schemas.get(i).path("$ref"));
        }
        return choice;
    }

    private static String idOf(JavaType type, TypeSerializer tagging) {
        return tagging.getTypeIdResolver().idFromValueAndType(null, type.getRawClass());
    }

    private ObjectNode ofCase(JavaType type, TypeSerializer tagging, Place place) throws JsonMappingException {
        JsonSerializer<Object> serializer = place.serializers.findValueSerializer(type);
        JsonTypeInfo.As inclusion = tagging.getTypeInclusion();
        if (type.isEnumType()) {
            return inclusion == JsonTypeInfo.As.EXTERNAL_PROPERTY
                    ? NODES.objectNode()
                    : ofScalar(type, serializer, tagging, place);
        }
        if (inclusion == JsonTypeInfo.As.WRAPPER_ARRAY) {
            ObjectNode pair = typed("array");
            pair.putArray("prefixItems")
                    .add(constant(idOf(type, tagging)))
                    .add(ofUntagged(type, serializer, null, place));
            return pair;
        }
        if (inclusion == JsonTypeInfo.As.WRAPPER_OBJECT) {
            ObjectNode wrapper = typed("object");
            wrapper.putObject("properties").set(idOf(type, tagging), ofUntagged(type, serializer, null, place));
            wrapper.putArray("required").add(idOf(type, tagging));
            return wrapper;
        }
        if (inclusion != JsonTypeInfo.As.PROPERTY) {
            return ofUntagged(type, serializer, null, place);
        }
        JsonSerializer<?> writer = serializer;
        return writer instanceof BeanSerializerBase
                ? ofUntagged(type, writer, new Tag(tagging.getPropertyName(), idOf(type, tagging)), place)
                : NODES.objectNode();
    }

    private static ObjectNode constant(String text) {
        return typed("string").set("enum", NODES.arrayNode().add(text));
    }

    /** Leaves out the writer of {@code @JsonAnyGetter}, which has no name in the JSON. */
    private static List<BeanPropertyWriter> writersOf(JsonSerializer<?> bean) {
        List<BeanPropertyWriter> writers = new ArrayList<>();
        bean.properties().forEachRemaining(property -> {
            if (property instanceof BeanPropertyWriter writer && writer.getAnnotation(JsonAnyGetter.class) == null) {
                writers.add(writer);
            }
        });
        return writers;
    }

    private ObjectNode ofProperties(JavaType type, BeanSerializerBase bean, @Nullable Tag tag, Place place)
            throws JsonMappingException {
        ObjectNode schema = typed("object");
        ObjectNode properties = schema.putObject("properties");
        ArrayNode required = NODES.arrayNode();
        if (tag != null) {
            properties.set(tag.property, constant(tag.name));
            required.add(tag.property);
        }
        addProperties(type, bean, properties, required, place);
        return required.isEmpty() ? schema : schema.set("required", required);
    }

    private void addProperties(
            JavaType type, JsonSerializer<?> bean, ObjectNode properties, ArrayNode required, Place owner)
            throws JsonMappingException {
        for (BeanPropertyWriter writer : writersOf(bean)) {
            Place place = owner.of(writer);
            JavaType part = Objects.requireNonNullElse(writer.getSerializationType(), writer.getType());
            JsonSerializer<Object> serializer = writer.hasSerializer()
                    ? writer.getSerializer()
                    : place.serializers.findPrimaryPropertySerializer(part, writer);
            boolean isNullable = type.isRecordType()
                    ? Nulls.mayBeNull(type.getRawClass(), writer.getMember().getName())
                    : !part.isPrimitive();
            if (writer.isUnwrapping() && (JsonSerializer<?>) serializer instanceof BeanSerializerBase) {
                NameTransformer renaming =
                        place.serializers.getAnnotationIntrospector().findUnwrappingNameTransformer(writer.getMember());
                JsonSerializer<?> unwrapped =
                        serializer.isUnwrappingSerializer() ? serializer : serializer.unwrappingSerializer(renaming);
                addProperties(part, unwrapped, properties, isNullable ? NODES.arrayNode() : required, place);
                continue;
            }
            ObjectNode schema = orAny(() -> of(part, serializer, writer.getTypeSerializer(), place));
            properties.set(writer.getName(), isNullable ? orNull(schema) : schema);
            boolean mayBeAbsent = isNullable && type.isRecordType();
            if (!mayBeAbsent && isAlwaysWritten(type, writer, place.serializers.getConfig())) {
                required.add(writer.getName());
            }
        }
    }

    private static boolean isAlwaysWritten(JavaType owner, BeanPropertyWriter writer, SerializationConfig config) {
        BeanDescription bean = config.introspect(owner);
        JsonInclude.Value inclusion = JsonInclude.Value.mergeAll(
                config.getDefaultPropertyInclusion(owner.getRawClass()),
                bean.findPropertyInclusion(null),
                config.getDefaultInclusion(
                        owner.getRawClass(), writer.getType().getRawClass(), JsonInclude.Value.empty()),
                config.getAnnotationIntrospector().findPropertyInclusion(writer.getMember()));
        boolean canBeEmpty = !writer.getType().isPrimitive();
        if (mayOmit(inclusion) || (canBeEmpty && inclusion.getValueInclusion() == JsonInclude.Include.NON_EMPTY)) {
            return false;
        }
        if (owner.isRecordType()) {
            return !Types.isOptional(writer.getType().getRawClass());
        }
        boolean hasArguments = bean.findDefaultConstructor() == null;
        return MissingFields.requiredFieldsOf(bean, config, hasArguments).containsKey(writer.getName());
    }

    /** Returns whether a mapper may leave out even a primitive. */
    static boolean mayOmit(JsonInclude.Value inclusion) {
        return inclusion.getValueInclusion() == JsonInclude.Include.NON_DEFAULT
                || inclusion.getValueInclusion() == JsonInclude.Include.CUSTOM;
    }
}
