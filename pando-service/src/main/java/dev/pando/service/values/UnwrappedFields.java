package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Makes a mapper reject an unknown field in a class that has {@code @JsonUnwrapped}, where Jackson would skip it. */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class UnwrappedFields extends BeanDeserializerModifier {
    static Module module() {
        return new SimpleModule("pando-unwrapped-fields").setDeserializerModifier(new UnwrappedFields());
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
        if (!(usual instanceof BeanDeserializerBase)
                || bean.findProperties().stream().allMatch(property -> renamingOf(property, config) == null)) {
            return usual;
        }
        Names names = new Names(config);
        names.addAll(bean, NameTransformer.NOP);
        return names.acceptsAny ? usual : new Checked(usual, names.known);
    }

    /** Returns null unless a property is unwrapped. Jackson ignores the annotation on a map or an optional. */
    private static @Nullable NameTransformer renamingOf(BeanPropertyDefinition property, DeserializationConfig config) {
        AnnotatedMember member = property.getPrimaryMember();
        return member == null || Types.isOfJdk(property.getRawPrimaryType())
                ? null
                : config.getAnnotationIntrospector().findUnwrappingNameTransformer(member);
    }

    /** Collects the names that one JSON object may have. */
    private static final class Names {
        private final DeserializationConfig config;
        private final Set<String> known;

        /** The classes that contain the current one. */
        private final Set<Class<?>> enclosing = new HashSet<>();

        /** Whether a class declares that it takes or ignores unknown fields. */
        private boolean acceptsAny;

        Names(DeserializationConfig config) {
            boolean ignoresCase = config.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES);
            this.config = config;
            this.known = new TreeSet<>(ignoresCase ? String.CASE_INSENSITIVE_ORDER : Comparator.<String>naturalOrder());
        }

        void addAll(BeanDescription bean, NameTransformer renaming) {
            boolean isNew = enclosing.add(bean.getBeanClass());
            if (!isNew) {
                return;
            }
            bean.findProperties().forEach(property -> add(property, renaming));
            bean.getIgnoredPropertyNames().forEach(name -> known.add(renaming.transform(name)));
            addIgnored(config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo()), renaming);
            if (bean.getObjectIdInfo() != null) {
                known.add(bean.getObjectIdInfo().getPropertyName().getSimpleName());
            }
            acceptsAny |= bean.findAnySetterAccessor() != null;
            enclosing.remove(bean.getBeanClass());
        }

        private void add(BeanPropertyDefinition property, NameTransformer renaming) {
            AnnotatedMember member = property.getPrimaryMember();
            NameTransformer inner = renamingOf(property, config);
            if (inner != null) {
                addIgnored(config.getAnnotationIntrospector().findPropertyIgnoralByName(config, member), renaming);
                addAll(
                        config.introspect(property.getPrimaryType()),
                        NameTransformer.chainedTransformer(renaming, inner));
                return;
            }
            known.add(renaming.transform(property.getName()));
            if (member == null) {
                return;
            }
            JsonTypeInfo tagging = member.getAnnotation(JsonTypeInfo.class);
            if (tagging != null && tagging.include() == JsonTypeInfo.As.EXTERNAL_PROPERTY) {
                known.add(tagging.property().isEmpty() ? tagging.use().getDefaultPropertyName() : tagging.property());
            }
            if (renaming.transform("").isEmpty()) { // Jackson reads no alias below a prefix or a suffix
                List<PropertyName> aliases = config.getAnnotationIntrospector().findPropertyAliases(member);
                Objects.requireNonNullElse(aliases, List.<PropertyName>of())
                        .forEach(alias -> known.add(alias.getSimpleName()));
            }
        }

        private void addIgnored(JsonIgnoreProperties.@Nullable Value ignored, NameTransformer renaming) {
            if (ignored != null) {
                ignored.getIgnored().forEach(name -> known.add(renaming.transform(name)));
                acceptsAny |= ignored.getIgnoreUnknown();
            }
        }
    }

    private static final class Checked extends DelegatingDeserializer {
        private final transient Set<String> known;

        Checked(JsonDeserializer<?> usual, Set<String> known) {
            super(usual);
            this.known = known;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new Checked(usual, known);
        }

        /** If this class is unwrapped too, the class around it checks the names. */
        @Override
        @SuppressWarnings("unchecked") // as in the superclass
        public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer renaming) {
            return (JsonDeserializer<Object>) getDelegatee().unwrappingDeserializer(renaming);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (in.isExpectedStartObjectToken()) {
                in.nextToken();
            } else if (!in.hasToken(JsonToken.FIELD_NAME)) { // after a tag, the object is already open
                return super.deserialize(in, context);
            }
            try (TokenBuffer fields = context.bufferForInputBuffering(in)) {
                fields.writeStartObject();
                for (; in.hasToken(JsonToken.FIELD_NAME); in.nextToken()) {
                    requireKnown(in);
                    fields.copyCurrentStructure(in);
                }
                fields.writeEndObject();
                return super.deserialize(fields.asParserOnFirstToken(), context);
            }
        }

        private void requireKnown(JsonParser in) throws IOException {
            if (!known.contains(in.currentName())) {
                throw UnrecognizedPropertyException.from(in, handledType(), in.currentName(), List.copyOf(known));
            }
        }
    }
}
