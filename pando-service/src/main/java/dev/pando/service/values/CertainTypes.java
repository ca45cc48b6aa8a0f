package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.time.Clock;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Recognizes <i>certain</i> types: the default mapper always reads their values back unchanged. */
final class CertainTypes {
    private static final Set<Class<?>> CONTAINERS =
            Set.of(Optional.class, Collection.class, List.class, Set.class, Map.class);

    /** The annotations that only choose names. */
    private static final Set<Class<?>> NAMING =
            Set.of(JsonProperty.class, JsonAlias.class, JsonTypeName.class, JsonIgnoreProperties.class);

    private final Set<JavaType> visited = new HashSet<>();

    private CertainTypes() {}

    /** Returns whether a type has only scalars in records, arrays, optionals, lists, sets, maps and sealed types. */
    static boolean includes(JavaType type) {
        return new CertainTypes().isCertain(TypeFactory.defaultInstance().constructType(PlainTypes.of(type)));
    }

    private boolean isCertain(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (CONTAINERS.contains(raw)) {
            JavaType content = type.containedTypeOrUnknown(raw == Map.class ? 1 : 0);
            boolean hasTextKeys =
                    raw != Map.class || isScalar(type.containedTypeOrUnknown(0).getRawClass());
            boolean nestsOptionals = raw == Optional.class && Types.isOptional(content.getRawClass());
            return hasTextKeys && !nestsOptionals && isCertain(content);
        }
        if (raw.isArray()) {
            return isCertain(type.getContentType());
        }
        if (Types.isScalar(raw)) {
            return isScalar(raw);
        }
        boolean isNew = visited.add(type);
        if (!isNew) {
            return true;
        }
        if (!hasOnlyNames(raw) || visited.size() > RowShape.MAX_PARTS) {
            return false;
        }
        if (raw.isRecord()) {
            return Property.allOf(type).stream().allMatch(component -> isCertain(component.type()));
        }
        return raw.isInterface()
                && raw.isSealed()
                && Stream.of(raw.getPermittedSubclasses())
                        .map(TypeFactory.defaultInstance()::constructType)
                        .allMatch(this::isCertain);
    }

    private static boolean isScalar(Class<?> type) {
        return Types.isScalar(type) && type != Locale.class && type != Clock.class && hasOnlyNames(type);
    }

    private static boolean hasOnlyNames(Class<?> type) {
        return Types.isOfJdk(type) || jacksonAnnotationsOf(type).allMatch(NAMING::contains);
    }

    /** Returns Jackson's annotations on a class, its interfaces and its own members. */
    static Stream<Class<?>> jacksonAnnotationsOf(Class<?> type) {
        return Stream.of(
                        new Class<?>[] {type},
                        type.getInterfaces(),
                        type.getDeclaredFields(),
                        type.getDeclaredMethods(),
                        type.getDeclaredConstructors())
                .<AnnotatedElement>flatMap(Stream::of)
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .<Class<?>>map(Annotation::annotationType)
                .filter(CertainTypes::isOfJackson);
    }

    private static boolean isOfJackson(Class<?> annotation) {
        return annotation.isAnnotationPresent(JacksonAnnotation.class)
                || annotation.isAnnotationPresent(JacksonAnnotationsInside.class);
    }
}
