package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a mapper report each unknown field of a row, because an overwrite drops a field that Jackson has skipped. It
 * switches off {@code ignoreUnknown}, reports the removed fields that {@code @JsonIgnoreProperties} names, and rejects the annotations under which Jackson always skips such fields.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class NeverIgnoring extends SimpleModule {
    /** The removed fields that the annotations name, as far as the mapper has seen them. Thread-safe. */
    final Set<String> removedNames = ConcurrentHashMap.newKeySet();

    NeverIgnoring() {
        super("pando-unknown-fields");
        setDeserializerModifier(new OfClasses());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.insertAnnotationIntrospector(new OfAnnotations(removedNames));
    }

    /** Covers the settings of a class, which may also come from the mapper's configuration. */
    private static final class OfClasses extends BeanDeserializerModifier {
        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
            builder.setIgnoreUnknownProperties(false);
            return builder;
        }
    }

    private static final class OfAnnotations extends NopAnnotationIntrospector {
        private final Set<String> removedNames;

        OfAnnotations(Set<String> removedNames) {
            this.removedNames = removedNames;
        }

        @Override
        public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
            JsonIgnoreProperties annotation = annotated.getAnnotation(JsonIgnoreProperties.class);
            if (annotation == null) {
                return JsonIgnoreProperties.Value.empty();
            }
            Set<String> ignored = new HashSet<>(List.of(annotation.value()));
            if (config instanceof DeserializationConfig) {
                Set<String> removed = removedBy(annotation, annotated.getType());
                removedNames.addAll(removed);
                ignored.removeAll(removed);
            }
            return JsonIgnoreProperties.Value.from(annotation)
                    .withIgnored(ignored)
                    .withoutIgnoreUnknown()
                    .withoutMerge();
        }

        /** Returns the names that belong to no field or getter of the annotated type. A row keeps those fields. */
        private static Set<String> removedBy(JsonIgnoreProperties annotation, JavaType type) {
            if (type.isMapLikeType()) {
                return Set.of(); // the names are keys
            }
            Set<String> members = Types.partsWithFieldsOf(type).stream()
                    .filter(part -> !Types.isOfJdk(part) && isContentOf(type, part))
                    .flatMap(OfAnnotations::memberNamesOf)
                    .map(OfAnnotations::normalized)
                    .collect(Collectors.toSet());
            return Stream.of(annotation.value())
                    .filter(name ->
                            Stream.of("", "get", "is").noneMatch(prefix -> members.contains(prefix + normalized(name))))
                    .collect(Collectors.toSet());
        }

        private static boolean isContentOf(JavaType type, Class<?> part) {
            return type.getRawClass().isAssignableFrom(part)
                    || (type.hasContentType() && isContentOf(type.getContentType(), part));
        }

        private static Stream<String> memberNamesOf(Class<?> type) {
            return Stream.concat(
                    Property.readableOf(type).stream()
                            .flatMap(field ->
                                    Stream.of(field.name(), field.field().getName())),
                    Stream.of(type.getMethods()).map(Method::getName));
        }

        /** A naming strategy changes only the case and the separators. */
        private static String normalized(String name) {
            return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
        }

        @Override
        public JsonIncludeProperties.Value findPropertyInclusionByName(MapperConfig<?> config, Annotated annotated) {
            if (annotated.hasAnnotation(JsonIncludeProperties.class)) {
                throw hidesFields("@JsonIncludeProperties", annotated);
            }
            return JsonIncludeProperties.Value.all();
        }

        @Override
        public @Nullable NameTransformer findUnwrappingNameTransformer(AnnotatedMember member) {
            JsonUnwrapped annotation = member.getAnnotation(JsonUnwrapped.class);
            if (annotation != null && annotation.enabled()) {
                throw hidesFields("@JsonUnwrapped", member);
            }
            return null;
        }

        private static IllegalArgumentException hidesFields(String annotation, Annotated annotated) {
            Class<?> owner =
                    annotated instanceof AnnotatedMember member ? member.getDeclaringClass() : annotated.getRawType();
            return new IllegalArgumentException("With " + annotation + " in " + owner.getName() + ", this release would"
                    + " drop the fields that a later one adds. Remove the annotation, or store another class.");
        }
    }
}
