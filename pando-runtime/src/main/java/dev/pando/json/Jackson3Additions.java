package dev.pando.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import tools.jackson.databind.jsontype.impl.TypeIdResolverBase;
import tools.jackson.databind.module.SimpleModule;

/**
 * Adds to a Jackson 3 mapper what a {@link TypeSurvey} has found missing. Writes the same JSON as
 * {@link Jackson2Additions}.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class Jackson3Additions extends SimpleModule {
    private static final JsonTypeInfo.Value TAGGED =
            JsonTypeInfo.Value.from(Tagged.class.getAnnotation(JsonTypeInfo.class));

    private final Map<Class<?>, SealedCases> untagged;

    /** Holds the annotation, because the factories of its value differ between versions of Jackson. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.CUSTOM, property = SealedCases.PROPERTY)
    private interface Tagged {}

    private Jackson3Additions(TypeSurvey<JavaType> survey) {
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
        return mapper.rebuild().addModule(new Jackson3Additions(survey)).build();
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.appendAnnotationIntrospector(new Tagging());
    }

    /** Tags a value only where its declared type is the sealed one. An annotation would also tag a declared case. */
    private final class Tagging extends NopAnnotationIntrospector {
        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
            return casesOf(annotated) == null ? null : TAGGED;
        }

        @Override
        public @Nullable Object findTypeResolverBuilder(MapperConfig<?> config, Annotated annotated) {
            SealedCases cases = casesOf(annotated);
            return cases == null ? null : new Tags(cases);
        }

        private @Nullable SealedCases casesOf(Annotated annotated) {
            return annotated instanceof AnnotatedClass ? untagged.get(annotated.getRawType()) : null;
        }
    }

    private static final class Tags extends StdTypeResolverBuilder {
        private final SealedCases cases;

        @SuppressWarnings("deprecation") // Jackson 3.0 has only this constructor
        Tags(SealedCases cases) {
            super(TAGGED);
            this.cases = cases;
        }

        @Override
        protected TypeIdResolver idResolver(
                DatabindContext context,
                JavaType sealed,
                PolymorphicTypeValidator validator,
                Collection<NamedType> subtypes,
                boolean isForWriting,
                boolean isForReading) {
            return new CaseNames(cases, sealed);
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
        public String idFromValue(DatabindContext context, Object value) {
            return cases.name(value.getClass());
        }

        @Override
        public String idFromValueAndType(DatabindContext context, @Nullable Object value, Class<?> type) {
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
