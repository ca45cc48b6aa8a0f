package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives a {@link RowLayout} from what a mapper reads. Not thread-safe. */
final class ShapeFinder {
    private static final RowShape ANY = RowShape.of(RowShape.ANY, Map.of());

    private final ObjectMapper mapper;

    /** The types that contain the current one. */
    private final Set<JavaType> enclosing = new HashSet<>();

    /** The names of the parts that lead to the current one. */
    private final List<String> path = new ArrayList<>();

    private final Map<List<String>, RowLayout.Slot> slots = new HashMap<>();

    private int partCount;

    ShapeFinder(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    RowLayout layoutOf(JavaType type) {
        return new RowLayout(find(type, /* isCase= */ false, Set.of()), slots);
    }

    private RowShape findPart(String name, JavaType type, boolean isCase, Set<String> removed) {
        path.add(name);
        RowShape part = find(type, isCase, removed);
        path.removeLast();
        return part;
    }

    /** @param removed the names in {@code @JsonIgnoreProperties} on the enclosing field, as opposed to its class */
    private RowShape find(JavaType type, boolean isCase, Set<String> removed) {
        partCount++;
        if (partCount > RowShape.MAX_PARTS) {
            return ANY;
        }
        if (type.hasRawClass(Optional.class)) {
            return find(type.containedTypeOrUnknown(0), /* isCase= */ false, removed);
        }
        if (type.isMapLikeType()) {
            return RowShape.of(
                    RowShape.MAP,
                    Map.of(
                            "key",
                            findPart("key", type.getKeyType(), /* isCase= */ false, Set.of()),
                            "value",
                            findPart("value", type.getContentType(), /* isCase= */ false, removed)));
        }
        if (type.isContainerType() && !type.hasRawClass(byte[].class) && !type.hasRawClass(char[].class)) {
            return RowShape.of(
                    type.isTypeOrSubTypeOf(Set.class) ? RowShape.SET : RowShape.LIST,
                    Map.of("element", findPart("element", type.getContentType(), /* isCase= */ false, removed)));
        }
        boolean isNew = enclosing.add(type);
        if (!isNew && !isCase) {
            return ANY;
        }
        try {
            return ofClass(type, isCase, removed);
        } catch (JsonMappingException e) { // only a property's own deserializer can read it
            return ANY;
        } finally {
            if (isNew) {
                enclosing.remove(type);
            }
        }
    }

    private RowShape ofClass(JavaType type, boolean isCase, Set<String> removed) throws JsonMappingException {
        Class<?> raw = type.getRawClass();
        TypeSerializer tagging = mapper.getSerializerProviderInstance().findTypeSerializer(type);
        if (tagging != null && !isCase && !type.isFinal()) {
            return ofCases(type, tagging, removed);
        }
        JsonDeserializer<?> reader = readerOf(type);
        if (Types.isOfApplication(reader) || raw == Object.class) {
            return ANY;
        }
        if (raw.isEnum()) {
            Map<String, RowShape> constants = new HashMap<>();
            Stream.of(raw.getEnumConstants())
                    .forEach(constant ->
                            constants.put(mapper.valueToTree(constant).asText(), ANY));
            return RowShape.of(RowShape.ENUM, constants);
        }
        if (Types.isOfJdk(raw)) {
            return RowShape.of(Types.boxed(raw).getSimpleName(), Map.of());
        }
        boolean hasFields = reader instanceof BeanDeserializerBase bean
                && !bean.getValueInstantiator().canCreateUsingDelegate();
        return hasFields ? ofFields(type, (BeanDeserializerBase) reader, removed) : ANY;
    }

    private JsonDeserializer<?> readerOf(JavaType type) throws JsonMappingException {
        JsonDeserializer<?> reader = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig())
                .findNonContextualValueDeserializer(type);
        while (reader instanceof DelegatingDeserializer wrapper && !Types.isOfApplication(reader)) {
            reader = wrapper.getDelegatee();
        }
        return reader;
    }

    private RowShape ofCases(JavaType type, TypeSerializer tagging, Set<String> removed) {
        DeserializationConfig config = mapper.getDeserializationConfig();
        AnnotatedClass annotated = config.introspectClassAnnotations(type).getClassInfo();
        Stream<Class<?>> listed =
                mapper.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, annotated).stream()
                        .map(NamedType::getType);
        List<Class<?>> classes = Stream.concat(Types.casesOf(type.getRawClass()), listed)
                .filter(found -> type.isTypeOrSuperTypeOf(found) && !Modifier.isAbstract(found.getModifiers()))
                .distinct()
                .sorted(Comparator.comparing(Class::getName))
                .toList();
        Map<String, RowShape> cases = new HashMap<>();
        for (Class<?> found : classes) {
            String name = tagging.getTypeIdResolver() == null
                    ? null
                    : tagging.getTypeIdResolver().idFromValueAndType(null, found);
            if (name == null) {
                return ANY;
            }
            JavaType specialized = mapper.getTypeFactory()
                    .constructSpecializedType(type, found, /* relaxedCompatibilityCheck= */ true);
            cases.put(name, findPart(name, specialized, /* isCase= */ true, removed));
        }
        return RowShape.of(RowShape.CASES, cases);
    }

    private RowShape ofFields(JavaType type, BeanDeserializerBase reader, Set<String> removedByField) {
        Map<String, SettableBeanProperty> properties = new TreeMap<>();
        reader.properties().forEachRemaining(property -> properties.put(property.getName(), property));
        reader.creatorProperties().forEachRemaining(property -> properties.put(property.getName(), property));
        AnnotatedClass annotated = mapper.getDeserializationConfig()
                .introspectClassAnnotations(type)
                .getClassInfo();
        Set<String> removed = new HashSet<>(removedByField);
        removed.addAll(namesIn(annotated.getAnnotation(JsonIgnoreProperties.class)));
        Map<String, RowShape> fields = new HashMap<>();
        for (SettableBeanProperty property : properties.values()) {
            if (!property.isIgnorable() && !property.isInjectionOnly()) {
                addSlot(reader.handledType(), property);
                fields.put(property.getName(), ofField(type, property));
            }
        }
        return RowShape.of(RowShape.OBJECT, fields).withRemoved(removed);
    }

    private void addSlot(Class<?> owner, SettableBeanProperty property) {
        List<String> place = new ArrayList<>(path);
        place.add(property.getName());
        RowJson.Field field = new RowJson.Field(owner, property.getName());
        slots.put(place, new RowLayout.Slot(field, property.getType().isPrimitive()));
    }

    private RowShape ofField(JavaType owner, SettableBeanProperty property) {
        boolean hasOwnForm = property.getAnnotation(JsonDeserialize.class) != null
                || property.getAnnotation(JsonFormat.class) != null;
        RowShape content = hasOwnForm
                ? ANY
                : findPart(
                        property.getName(),
                        property.getType(),
                        /* isCase= */ false,
                        namesIn(property.getAnnotation(JsonIgnoreProperties.class)));
        List<String> aliases = property.findAliases(mapper.getDeserializationConfig()).stream()
                .map(PropertyName::getSimpleName)
                .toList();
        boolean isNullable = Property.readableOf(owner.getRawClass()).stream()
                .anyMatch(field -> field.name().equals(property.getName()) && Nulls.isMarked(field.field()));
        return content.asField(
                aliases, !isNullable && !Types.isOptional(property.getType().getRawClass()));
    }

    private static Set<String> namesIn(@Nullable JsonIgnoreProperties annotation) {
        return annotation == null ? Set.of() : Set.copyOf(List.of(annotation.value()));
    }
}
