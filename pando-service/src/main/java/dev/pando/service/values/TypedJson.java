package dev.pando.service.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamReadException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import java.io.IOException;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a request that a person or another language has written. Jackson would take a missing number for 0, and 1.5
 * for 1. This class rejects both, and names the faulty field. Thread-safe.
 */
final class TypedJson {
    /** Has Jackson's default limits, so that a huge number or deep nesting is rejected quickly. */
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final byte[] NO_FIELDS = "{}".getBytes(UTF_8);
    private static final int MAX_QUOTED_CHARS = 300;

    /** Finds the type in the codec's message about a time, which is written for a Java caller. */
    private static final Pattern TIME_TYPE = Pattern.compile("(?s)(?=.*ISO 8601).*java\\.time\\.(\\w+)");

    private static final Map<String, String> TIME_EXAMPLES = Map.of(
            "Instant", "2030-12-31T23:59:00Z",
            "OffsetDateTime", "2030-12-31T23:59:00+01:00",
            "ZonedDateTime", "2030-12-31T23:59:00+01:00[Europe/Paris]",
            "LocalDateTime", "2030-12-31T23:59:00",
            "LocalDate", "2030-12-31",
            "LocalTime", "23:59:00",
            "Duration", "PT1H30M",
            "Period", "P1M2D");

    /** Reads all that a Java caller can write. */
    private static final JsonFactory UNLIMITED_PARSERS = JsonType.newFactory();

    private final ObjectMapper mapper;
    private final ObjectReader lenient;
    private final ObjectReader reader;

    TypedJson(JsonType exact) {
        ObjectMapper checking = exact.mapper().copy().registerModule(Exponents.checkingText());
        this.lenient = JsonType.ofRequest(exact.type(), checking).reorderingReader();
        this.mapper = checking.copy()
                .registerModules(
                        FittingNumbers.moduleFor(checking),
                        UnwrappedFields.module(),
                        MissingFields.moduleFor(exact.type()))
                .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .configure(
                        DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS,
                        !RowMappers.mayWritePositions(exact.type(), checking))
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
        rejectImpossibleDates(mapper);
        this.reader = JsonType.ofRequest(exact.type(), mapper)
                .reorderingReader()
                .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }

    /** Jackson would read 31 February as a {@link Date} in March. */
    private static void rejectImpossibleDates(ObjectMapper mapper) {
        JsonFormat.Value format = mapper.getDeserializationConfig().getDefaultPropertyFormat(Date.class);
        mapper.configOverride(Date.class).setFormat(format.withLenient(false));
    }

    /**
     * Decodes blank text as a request without fields.
     *
     * @param isRounded see {@link RequestJson#decodeTyped}
     */
    Object decode(byte[] json, boolean isRounded) {
        checkExponentsOfNumbers(json); // without the quick test of the bytes, because Jackson also reads UTF-16
        Object request;
        UnsetFields.Pending omitted;
        try (JsonParser parser = parserOf(json);
                UnsetFields unset = UnsetFields.begin()) {
            request = read(parser, isRounded ? reader.withAttribute(ExactTrees.ONLY_DOUBLES, true) : reader);
            omitted = unset.first();
        } catch (IOException e) {
            throw new InvalidJsonException("", "The request is not JSON in UTF-8.", e);
        }
        if (request == null) {
            throw new InvalidJsonException("", "The request must be a JSON object, but is null.", null);
        }

        if (omitted != null) {
            throw invalid(omitted.path(), "is missing, and has no default", null);
        }
        String missing = Nulls.pathOfFirst(request, mapper.getDeserializationConfig());
        if (missing != null) {
            throw invalid(missing, Nulls.PROBLEM, null);
        }
        return request;
    }

    /** Applies only the limit of {@link Exponents}. Decoding reports any other problem. */
    void checkExponents(byte[] json) {
        checkExponentsOfNumbers(json);
        try {
            lenient.readValue(json);
        } catch (Exponents.OutOfRangeException e) {
            throw invalid(FieldPaths.of(e), problemOf(e), e);
        } catch (IOException e) {
            // Not a matter of exponents.
        }
    }

    private void checkExponentsOfNumbers(byte[] json) {
        try (JsonParser parser = UNLIMITED_PARSERS.createParser(json)) {
            try {
                Exponents.checkNumbers(parser);
            } catch (Exponents.OutOfRangeException e) {
                throw invalid(FieldPaths.of(parser.getParsingContext()), problemOf(e), e);
            }
        } catch (IOException e) {
            // Decoding reports malformed JSON.
        }
    }

    static JsonParser parserOf(byte[] json) throws IOException {
        return PARSERS.createParser(isBlank(json) ? NO_FIELDS : json);
    }

    private static boolean isBlank(byte[] json) {
        for (byte character : json) {
            if (!Character.isWhitespace(character)) {
                return false;
            }
        }
        return true;
    }

    private @Nullable Object read(JsonParser parser, ObjectReader chosen) throws IOException {
        try {
            Object request = chosen.readValue(parser);
            if (parser.nextToken() != null) {
                throw invalid("", "has more text after its end", null);
            }
            return request;
        } catch (JsonMappingException e) {
            throw invalid(FieldPaths.of(e), problemOf(e), e);
        } catch (JsonProcessingException e) {
            throw invalid(FieldPaths.of(parser.getParsingContext()), syntaxProblemOf(e), e);
        }
    }

    private static InvalidJsonException invalid(String field, String problem, @Nullable Exception cause) {
        String subject = field.isEmpty() ? "The request " : "The field '" + brief(field) + "' ";
        return new InvalidJsonException(brief(field), subject + problem + (problem.endsWith(".") ? "" : "."), cause);
    }

    private String problemOf(JsonMappingException failure) {
        Throwable cause = failure.getCause();
        if (failure instanceof Exponents.OutOfRangeException
                || failure instanceof FittingNumbers.MisfitException
                || failure instanceof MissingFields.NullComponentException) {
            return failure.getOriginalMessage();
        }
        if (failure instanceof UnrecognizedPropertyException unknown) {
            String known = unknown.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .collect(Collectors.joining(", "));
            return "is unknown. The known fields: " + (known.isEmpty() ? "none" : known);
        }
        if (failure instanceof ValueInstantiationException && cause != null) {
            return "is invalid: "
                    + brief(Objects.requireNonNullElse(cause.getMessage(), "a value is missing or not allowed"));
        }
        if (cause instanceof StreamReadException syntax) {
            return syntaxProblemOf(syntax);
        }
        Matcher time = TIME_TYPE.matcher(brief(failure.getOriginalMessage()));
        if (time.lookingAt() && TIME_EXAMPLES.containsKey(time.group(1))) {
            return "must be text in the form of " + TIME_EXAMPLES.get(time.group(1));
        }
        if (failure instanceof MismatchedInputException mismatch
                && !(failure instanceof InvalidTypeIdException)
                && mismatch.getTargetType() != null) {
            boolean isMissing = String.valueOf(failure.getOriginalMessage()).contains("`null`");
            return "must be " + describe(mismatch.getTargetType()) + (isMissing ? ", and cannot be left out" : "");
        }
        return "is invalid: " + brief(failure.getOriginalMessage());
    }

    private static String syntaxProblemOf(JsonProcessingException failure) {
        if (failure instanceof InputCoercionException) {
            return "is out of range";
        }
        JsonLocation at = failure.getLocation();
        String place = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
        String reason = String.valueOf(failure.getOriginalMessage())
                .replaceFirst("(?s) \\((start marker|for \\w+ starting) at .*", "");
        return "is not valid JSON" + place + ": " + brief(reason);
    }

    private String describe(Class<?> type) {
        if (!type.isEnum()) {
            return ScalarSchemas.nounOf(type);
        }
        List<String> names = Stream.of(type.getEnumConstants())
                .map(constant -> mapper.valueToTree(constant).asText())
                .toList();
        return "one of " + brief(names.toString());
    }

    private static String brief(@Nullable String text) {
        String line = String.valueOf(text).lines().findFirst().orElse("");
        return line.length() <= MAX_QUOTED_CHARS ? line : line.substring(0, MAX_QUOTED_CHARS) + "…";
    }
}
