package dev.pando.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DatabindContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.TypeIdResolverBase;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a Jackson 2 mapper what a {@link TypeSurvey} has found missing. Writes the same JSON as
 * {@link Jackson3Additions}.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class Jackson2Additions extends SimpleModule {
    private final Map<Class<?>, SealedCases> untagged;

    private Jackson2Additions(TypeSurvey<JavaType> survey) {
        super("pando-additions");
        untagged = survey.untagged;
        survey.unlisted.forEach(this::registerSubtypes);
        survey.empty.forEach(type -> setMixInAnnotation(type, TypeSurvey.NoFields.class));
    }

    /** Returns a copy of the mapper, or the mapper itself if it needs nothing. */
    static ObjectMapper addTo(ObjectMapper mapper, TypeSurvey<JavaType> survey) {
        if (!survey.needsAdditions()) {
            return mapper;
        }
        try {
            return mapper.copy().registerModule(new Jackson2Additions(survey));
        } catch (IllegalStateException e) {
            survey.warn(mapper.getClass().getName() + " must override copy(), so that the codec can add sealed types.");
            return mapper;
        }
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.appendAnnotationIntrospector(new Tagging());
    }

    /** Tags a value only where its declared type is the sealed one. An annotation would also tag a declared case. */
    private final class Tagging extends NopAnnotationIntrospector {
        @Override
        public @Nullable TypeResolverBuilder<?> findTypeResolver(
                MapperConfig<?> config, AnnotatedClass annotated, JavaType type) {
            SealedCases cases = untagged.get(annotated.getRawType());
            if (cases == null) {
                return null;
            }
            return new StdTypeResolverBuilder()
                    .init(JsonTypeInfo.Id.CUSTOM, new CaseNames(cases, type))
                    .inclusion(JsonTypeInfo.As.PROPERTY)
                    .typeProperty(SealedCases.PROPERTY);
        }
    }

    private static final class CaseNames extends TypeIdResolverBase {
        private final SealedCases cases;
        private final JavaType sealed;

        CaseNames(SealedCases cases, JavaType sealed) {
            this.cases = cases;
            this.sealed = sealed;
        }

        @Override
        public String idFromValue(Object value) {
            return cases.name(value.getClass());
        }

        @Override
        public String idFromValueAndType(@Nullable Object value, Class<?> type) {
            return cases.name(value == null ? type : value.getClass());
        }

        @Override
        public JavaType typeFromId(DatabindContext context, String name) {
            return context.constructSpecializedType(sealed, cases.named(name));
        }

        @Override
        public JsonTypeInfo.Id getMechanism() {
            return JsonTypeInfo.Id.CUSTOM;
        }
    }
}
