package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.impl.SetterlessProperty;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerBuilder;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.ResolvedRecursiveType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes an application's mapper encode the data of a type, as the default mapper does. A getter that only computes a
 * value is left out. A field that the mapper would lose is added, if the class's constructor or callers can use it.
 * Every property that the mapper can both write and read stays as it is, so the JSON in existing logs keeps its
 * meaning.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class FieldEncoding extends SimpleModule {
    private final ObjectMapper original;
    private final Added added;
    private final Map<Class<?>, Changes> byClass = new HashMap<>();

    /** The types of added fields that have yet to be inspected. */
    private final Deque<JavaType> hiddenTypes = new ArrayDeque<>();

    /** Which of the fields that the mapper would lose are added. */
    enum Added {
        /** Writes only properties that the original mapper can read. */
        NONE,
        /** Those that the class's constructor or callers can use. */
        EXPOSED,
        /** Also the private ones that hold data. */
        ALL
    }

    private record Changes(Set<String> computed, Set<Field> lost) {
        static final Changes NONE = new Changes(Set.of(), Set.of());
    }

    FieldEncoding(JavaType root, ObjectMapper original, Added added) {
        super("pando-field-encoding");
        this.original = original;
        this.added = added;
        visit(root);
        while (!hiddenTypes.isEmpty()) {
            visit(original.constructType(PlainTypes.of(hiddenTypes.remove())));
        }
        setSerializerModifier(new BeanSerializerModifier() {
            @Override
            public List<BeanPropertyWriter> changeProperties(
                    SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> properties) {
                Set<String> computed = changesOf(bean.getBeanClass()).computed();
                properties.removeIf(property -> computed.contains(property.getName()));
                return properties;
            }

            @Override
            public BeanSerializerBuilder updateBuilder(
                    SerializationConfig config, BeanDescription bean, BeanSerializerBuilder builder) {
                boolean isEmptied = !builder.hasProperties()
                        && !changesOf(bean.getBeanClass()).computed().isEmpty();
                return isEmptied && builder.getAnyGetter() == null ? new EmptyObject(builder) : builder;
            }
        });
    }

    /** Writes a class that had only computed properties, which Jackson would otherwise reject. */
    private static final class EmptyObject extends BeanSerializerBuilder {
        EmptyObject(BeanSerializerBuilder builder) {
            super(builder);
        }

        @Override
        public JsonSerializer<?> build() {
            return createDummy();
        }
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.appendAnnotationIntrospector(new NopAnnotationIntrospector() {
            @Override
            public @Nullable PropertyName findNameForSerialization(Annotated member) {
                boolean isAdded = added != Added.NONE && member instanceof AnnotatedField field && isLost(field);
                return isAdded ? PropertyName.USE_DEFAULT : null;
            }

            @Override
            public @Nullable PropertyName findNameForDeserialization(Annotated member) {
                return findNameForSerialization(member);
            }
        });
    }

    private boolean isLost(AnnotatedField field) {
        return byClass.values().stream().anyMatch(changes -> changes.lost().contains(field.getAnnotated()));
    }

    boolean changesAnything() {
        return !byClass.values().stream().allMatch(Changes.NONE::equals);
    }

    private Changes changesOf(Class<?> type) {
        return byClass.getOrDefault(type, Changes.NONE);
    }

    /** Inspects the classes that Jackson reads property by property. Any other reader may need a computed property. */
    private void visit(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (type.hasContentType()) {
            visit(type.getContentType());
            return;
        }
        if (type instanceof ResolvedRecursiveType || Types.isOfJdk(raw) || raw.isEnum()) {
            return;
        }
        type.getBindings().getTypeParameters().forEach(this::visit);
        if (byClass.containsKey(raw)) {
            return;
        }
        BeanDeserializerBase reader = beanReaderOf(type);
        byClass.put(raw, reader == null ? Changes.NONE : inspect(type, reader));
        subclassesOf(type).map(original::constructType).forEach(this::visit);
        if (reader != null) {
            reader.properties().forEachRemaining(this::visitProperty);
        }
    }

    private void visitProperty(SettableBeanProperty property) {
        if (property.getAnnotation(JsonDeserialize.class) == null
                && !isPositional(property.getAnnotation(JsonFormat.class))) {
            visit(property.getType());
        }
    }

    private static boolean isPositional(@Nullable JsonFormat format) {
        return format != null && format.shape() == JsonFormat.Shape.ARRAY;
    }

    private Stream<Class<?>> subclassesOf(JavaType type) {
        DeserializationConfig config = original.getDeserializationConfig();
        AnnotatedClass annotated = config.introspectClassAnnotations(type).getClassInfo();
        if (annotated.hasAnnotation(JsonDeserialize.class)) {
            return Stream.empty();
        }
        if (type.getRawClass().isSealed()) {
            return Stream.of(type.getRawClass().getPermittedSubclasses());
        }
        return original.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, annotated).stream()
                .map(NamedType::getType);
    }

    private Changes inspect(JavaType type, BeanDeserializerBase reader) {
        Class<?> raw = type.getRawClass();
        BeanDescription written = original.getSerializationConfig().introspect(type);
        BeanDescription read = original.getDeserializationConfig().introspect(type);
        if (read.findAnySetterAccessor() != null
                || isPositional(read.getClassAnnotations().get(JsonFormat.class))) {
            return Changes.NONE;
        }
        List<Property> unwritten = unwrittenFieldsOf(written, read);
        Predicate<Property> isParameter = field -> reader.findProperty(field.name()) instanceof CreatorProperty;
        boolean hasHiddenContainer = unwritten.stream()
                .filter(isParameter.negate())
                .anyMatch(field -> field.type().isContainerType());
        JsonTypeInfo typeInfo = written.getClassAnnotations().get(JsonTypeInfo.class);
        Set<String> computed = new HashSet<>();
        boolean mayWriteAllFields = written.getClassAnnotations().has(JsonAutoDetect.class);
        for (BeanPropertyDefinition property : written.findProperties()) {
            boolean namesTheType = typeInfo != null && typeInfo.property().equals(property.getName());
            if (property.hasField() || isComponent(raw, property) || namesTheType) {
                continue;
            }
            SettableBeanProperty target = reader.findProperty(property.getName());
            // Jackson fills a collection through its getter, which may return a field of another name.
            boolean isRead = target instanceof SetterlessProperty ? hasHiddenContainer : target != null;
            if (isRead) {
                mayWriteAllFields |= property.couldSerialize();
            } else if (!property.isExplicitlyIncluded()) {
                computed.add(property.getName());
            }
        }
        Predicate<Property> isLost = mayWriteAllFields ? isParameter : isParameter.or(FieldEncoding::isExposed);
        List<Property> lost = unwritten.stream()
                .filter(added == Added.ALL ? isLost.or(this::holdsData) : isLost)
                .toList();
        if (added == Added.ALL) {
            hiddenTypes.addAll(lost.stream().map(Property::type).toList());
        }
        return new Changes(computed, lost.stream().map(Property::field).collect(Collectors.toSet()));
    }

    /** Leaves out a lock, a logger or a function, and anything else that the default mapper could not store. */
    private boolean holdsData(Property field) {
        boolean hasOnlyData = Types.partsWithFieldsOf(field.type()).stream().allMatch(FieldEncoding::isData);
        if (!hasOnlyData) {
            return false;
        }
        try {
            ObjectMapper unused = JsonType.complete(field.type(), JsonType.newMapper());
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isData(Class<?> type) {
        if (Types.isScalar(type) || type.isArray() || !Types.isOfJdk(type)) {
            return !Types.isOpen(type) || type.isPrimitive();
        }
        return Stream.of(
                        Collection.class,
                        Map.class,
                        Optional.class,
                        Number.class,
                        Date.class,
                        BitSet.class,
                        CharSequence.class,
                        AtomicBoolean.class)
                .anyMatch(data -> data.isAssignableFrom(type));
    }

    /** A private field without an accessor may be a cache or a secret, which the mapper has always left out. */
    private static boolean isExposed(Property property) {
        Field field = property.field();
        boolean hasAccessor = Stream.of(field.getDeclaringClass().getDeclaredMethods())
                .filter(method -> method.getParameterCount() == 0 && !Modifier.isPrivate(method.getModifiers()))
                .anyMatch(method -> method.getName().equals(field.getName())
                        && !method.getName().equals("hashCode"));
        return hasAccessor && Types.isPlainData(property.type());
    }

    private static boolean isComponent(Class<?> type, BeanPropertyDefinition property) {
        return type.isRecord()
                && Stream.of(type.getRecordComponents())
                        .anyMatch(part -> part.getName().equals(property.getInternalName()));
    }

    /** Returns null unless Jackson reads the type property by property, without code of the application's. */
    private @Nullable BeanDeserializerBase beanReaderOf(JavaType type) {
        DefaultDeserializationContext blueprint = (DefaultDeserializationContext) original.getDeserializationContext();
        try {
            JsonDeserializer<?> reader = blueprint
                    .createDummyInstance(original.getDeserializationConfig())
                    .findNonContextualValueDeserializer(type);
            return reader instanceof BeanDeserializerBase bean
                            && !bean.getValueInstantiator().canCreateUsingDelegate()
                    ? bean
                    : null;
        } catch (JsonMappingException e) {
            return null;
        }
    }

    /** Returns the fields that are neither written nor declared as ignored. */
    private static List<Property> unwrittenFieldsOf(BeanDescription written, BeanDescription read) {
        if (written.getBeanClass().isRecord()) {
            return List.of();
        }
        Set<String> covered = new HashSet<>();
        for (BeanPropertyDefinition property : written.findProperties()) {
            if (property.couldSerialize()) {
                covered.add(property.hasField() ? property.getField().getName() : property.getInternalName());
            }
        }
        read.findProperties(); // collects the ignored names
        covered.addAll(read.getIgnoredPropertyNames());
        return Property.readableOf(written.getBeanClass()).stream()
                .filter(field -> !covered.contains(field.field().getName())
                        && !field.name().contains("$"))
                .toList();
    }
}
