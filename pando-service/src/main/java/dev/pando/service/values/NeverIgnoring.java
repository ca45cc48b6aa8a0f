package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.NameTransformer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a mapper report each unknown field of a row, because an overwrite drops a field that Jackson has skipped. It
 * switches off {@code ignoreUnknown}, and rejects the annotations under which Jackson always skips such fields.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class NeverIgnoring extends SimpleModule {
    NeverIgnoring() {
        super("pando-unknown-fields");
        setDeserializerModifier(new OfClasses());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.insertAnnotationIntrospector(new OfAnnotations());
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
        @Override
        public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
            JsonIgnoreProperties annotation = annotated.getAnnotation(JsonIgnoreProperties.class);
            if (annotation == null || !(annotated instanceof AnnotatedMember)) {
                return JsonIgnoreProperties.Value.empty();
            }
            return JsonIgnoreProperties.Value.from(annotation)
                    .withoutIgnoreUnknown()
                    .withoutMerge();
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
