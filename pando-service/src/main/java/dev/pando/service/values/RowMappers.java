package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.LogicalType;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The mappers for the values of one table. Immutable.
 *
 * @param usual writes what the service's mapper writes, which every release can read
 * @param full also writes private fields, empty values and zones. It reads both forms
 * @param removedNames the fields that {@code @JsonIgnoreProperties} declares as removed
 */
record RowMappers(ObjectMapper usual, ObjectMapper full, Set<String> removedNames) {
    /** @throws IllegalArgumentException if the mapper cannot write or read a part of the type */
    static RowMappers of(JavaType type, ObjectMapper mapper, boolean isCertain) {
        NeverIgnoring unknownFields = new NeverIgnoring();
        ObjectMapper own = RequestJson.omittingAbsentComponents(type, mapper)
                .disable(SerializationFeature.INDENT_OUTPUT)
                .registerModule(unknownFields);
        writeNullsOfKotlinRecords(type, own);
        ObjectMapper usual = JsonType.exact(type, own).copy().registerModule(new RowForms());
        ObjectMapper full = isCertain ? usual.copy() : fullMapper(type, own, usual);
        rejectGuesses(type, full);
        return new RowMappers(usual, full, unknownFields.removedNames);
    }

    private static ObjectMapper fullMapper(JavaType type, ObjectMapper own, ObjectMapper usual) {
        ObjectMapper complete;
        try {
            complete = JsonType.exact(type, own, FieldEncoding.Added.ALL).copy().registerModule(new RowForms());
        } catch (IllegalArgumentException e) { // the application's mapper cannot handle a private field's type
            complete = usual.copy();
        }
        return complete.registerModule(new WritingEverything())
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID);
    }

    /** Disables Jackson's coercions, such as 1 to true, except those that the mapper needs to read its own output. */
    private static void rejectGuesses(JavaType type, ObjectMapper mapper) {
        AddedPrimitives.rejectNulls(mapper);
        if (!mayWritePositions(type, mapper)) {
            mapper.enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS);
        }
        if (!statesFormats(type) && !mapper.valueToTree(true).isNumber() && !writesFieldsAsNumbers(mapper)) {
            mapper.coercionConfigFor(LogicalType.Boolean).setCoercion(CoercionInputShape.Integer, CoercionAction.Fail);
        }
        for (LogicalType scalar : List.of(LogicalType.Integer, LogicalType.Float, LogicalType.Boolean)) {
            mapper.coercionConfigFor(scalar).setCoercion(CoercionInputShape.EmptyString, CoercionAction.Fail);
        }
    }

    /** Returns whether a mapper may write an enum in a type as a number. */
    static boolean mayWritePositions(JavaType type, ObjectMapper mapper) {
        return statesFormats(type)
                || Types.partsWithFieldsOf(type).stream()
                        .filter(part -> part.isEnum() && part.getEnumConstants().length > 0)
                        .anyMatch(part ->
                                mapper.valueToTree(part.getEnumConstants()[0]).isNumber());
    }

    private static boolean statesFormats(JavaType type) {
        return Types.partsWithFieldsOf(type).stream()
                .filter(part -> !Types.isOfJdk(part))
                .flatMap(part -> Stream.of(new Class<?>[] {part}, part.getDeclaredFields(), part.getDeclaredMethods()))
                .<AnnotatedElement>flatMap(Stream::of)
                .map(element -> element.getAnnotation(JsonFormat.class))
                .anyMatch(format ->
                        format != null && (format.shape().isNumeric() || format.shape() == JsonFormat.Shape.ARRAY));
    }

    private static boolean writesFieldsAsNumbers(ObjectMapper mapper) {
        return mapper.getSerializationConfig()
                .getDefaultPropertyFormat(boolean.class)
                .getShape()
                .isNumeric();
    }

    /** Kotlin reads an omitted property as its default value, so a {@code @JvmRecord} must not omit a null. */
    private static void writeNullsOfKotlinRecords(JavaType declared, ObjectMapper mapper) {
        for (Class<?> part : Types.partsOf(declared)) {
            if (part.isRecord() && Types.isOfKotlin(part)) {
                mapper.configOverride(part).setInclude(WritingEverything.ALWAYS);
            }
        }
    }

    /** Overrides each setting that leaves out a null, an empty value or a default. */
    @SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
    private static final class WritingEverything extends SimpleModule {
        static final JsonInclude.Value ALWAYS =
                JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS);

        WritingEverything() {
            super("pando-writing-everything");
        }

        @Override
        public void setupModule(SetupContext context) {
            super.setupModule(context);
            context.insertAnnotationIntrospector(new NopAnnotationIntrospector() {
                @Override
                public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
                    return ALWAYS;
                }
            });
        }
    }
}
