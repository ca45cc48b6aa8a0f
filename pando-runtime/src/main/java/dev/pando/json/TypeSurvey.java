package dev.pando.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.pando.internal.Failures;
import java.lang.annotation.Annotation;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Finds the parts of a type that a mapper cannot write or read, when a codec is created. Without this search, the first
 * result of such a type would halt its state machine. The codec adds support for the parts that the survey lists, and
 * for no others, so a type that the mapper already handles keeps its JSON.
 *
 * <p>The survey creates no value of the application's types. Not thread-safe.
 *
 * @param <T> the {@code JavaType} of a Jackson line
 */
final class TypeSurvey<T> {
    /** Bounds the search, because a generic type can contain ever deeper versions of itself. */
    private static final int MAX_DEPTH = 64;

    private static final int MAX_TYPES = 10_000;

    /** The sealed types whose cases the mapper cannot tell apart. */
    final Map<Class<?>, SealedCases> untagged = new HashMap<>();

    /** The cases that the mapper does not know, of sealed types that have a {@code JsonTypeInfo}. */
    final Set<Class<?>> unlisted = new LinkedHashSet<>();

    /** The classes without fields that the mapper refuses to write. They need {@link NoFields}. */
    final Set<Class<?>> empty = new HashSet<>();

    /** What is wrong with the parts of the type, a few sentences each. */
    final List<String> nestedProblems = new ArrayList<>();

    private final Inspector<T> mapper;
    private final T root;
    private final Set<T> seen = new HashSet<>();
    private final List<String> problems = new ArrayList<>();

    /** A mix-in. Jackson writes a class without properties as <code>{}</code> if it has any annotation of Jackson. */
    @JsonIgnoreProperties
    interface NoFields {}

    /** How a mapper reads a type. */
    enum Reading {
        /** With a deserializer that needs no help, such as the application's own. */
        OPAQUE,
        /** As a collection, map, array or reference. */
        CONTAINER,
        /** As one of its subtypes, which the JSON names. */
        POLYMORPHIC,
        /** Property by property. */
        BEAN,
        /** Not at all, because it is abstract. */
        ABSTRACT,
        /** Not at all, because it has no constructor that the mapper can call. */
        NO_CONSTRUCTOR,
        /** Not at all, because the mapper lacks a module. */
        UNSUPPORTED
    }

    /** @param parts the types of the content, the subtypes or the properties */
    record Shape<T>(Reading reading, List<T> parts) {
        static <T> Shape<T> of(Reading reading) {
            return new Shape<>(reading, List.of());
        }
    }

    /** Asks a mapper about a type. The methods throw what Jackson throws for a type that it rejects. */
    interface Inspector<T> {
        Shape<T> shapeOf(T type) throws Exception;

        /** Returns whether writing the type fails because the mapper finds no property in it. */
        boolean findsNoProperties(T type) throws Exception;

        /** Returns whether the mapper has a serializer that can write the type. */
        boolean canWrite(T type) throws Exception;

        Class<?> classOf(T type);

        T subtype(T type, Class<?> subclass);
    }

    TypeSurvey(Inspector<T> mapper, T root) {
        this.mapper = mapper;
        this.root = root;
        visit(root, 0, problems);
    }

    boolean needsAdditions() {
        return !untagged.isEmpty() || !unlisted.isEmpty() || !empty.isEmpty();
    }

    boolean hasProblems() {
        return !problems.isEmpty() || !nestedProblems.isEmpty();
    }

    /**
     * Rejects a type that cannot be written, and warns about any other problem. The application may never give a part
     * a value. It may also never read a value, because a member passes a result to a local caller without decoding it.
     */
    void check() {
        String name = mapper.classOf(root).getName();
        if (!problems.isEmpty() && !canWriteRoot()) {
            throw new IllegalArgumentException(
                    "Cannot create a JSON codec for " + name + ". " + String.join(" ", problems));
        }
        problems.forEach(this::warn);
        nestedProblems.forEach(this::warn);
    }

    /** Rejects a type that has any problem. */
    void requireNoProblems() {
        if (hasProblems()) {
            List<String> all = new ArrayList<>(problems);
            all.addAll(nestedProblems);
            throw new IllegalArgumentException(String.join(" ", all));
        }
    }

    private boolean canWriteRoot() {
        try {
            return mapper.canWrite(root);
        } catch (Exception e) {
            return false;
        }
    }

    /** Returns what a failure to decode should add about the type itself; empty if the type has no problem. */
    String advice() {
        return problems.isEmpty() ? "" : " " + String.join(" ", problems);
    }

    void warn(String problem) {
        LoggerFactory.getLogger("dev.pando.json")
                .warn(
                        "The JSON codec for {} may fail on some values. {}",
                        mapper.classOf(root).getName(),
                        problem);
    }

    /** @param found receives the problems of this type itself */
    private void visit(T type, int depth, List<String> found) {
        if (depth > MAX_DEPTH || seen.size() > MAX_TYPES || seen.contains(type)) {
            return;
        }
        seen.add(type);
        try {
            inspect(type, depth, found);
        } catch (LinkageError e) {
            // A Jackson older than 2.12 cannot be asked. The mapper may still handle the type.
        } catch (Exception e) {
            String reason = Failures.messageOf(e).lines().findFirst().orElseThrow();
            found.add(mapper.classOf(type).getName() + " cannot be used: " + Failures.sentence(reason));
        }
    }

    private void inspect(T type, int depth, List<String> found) throws Exception {
        Class<?> raw = mapper.classOf(type);
        Shape<T> shape = mapper.shapeOf(type);
        switch (shape.reading()) {
            case OPAQUE, BEAN -> {
                // Jackson writes the root and its elements as their declared types, and other values as their own
                // class.
                boolean isWrittenAsDeclared = depth == 0 || !Modifier.isAbstract(raw.getModifiers());
                if (isWrittenAsDeclared && raw != Object.class) {
                    checkWritable(type, found);
                }
            }
            case CONTAINER -> {}
            case POLYMORPHIC -> visitUnlisted(type, shape.parts(), depth);
            case ABSTRACT -> visitAbstract(type, depth, found);
            case NO_CONSTRUCTOR ->
                found.add(raw.getName() + " has no constructor that Jackson can call. "
                        + remedy(
                                raw,
                                "Make it a record, or add a constructor without parameters or with @JsonCreator."));
            case UNSUPPORTED -> found.add("The mapper has no deserializer for " + raw.getName() + ". Register one.");
        }
        int partDepth = shape.reading() == Reading.CONTAINER ? depth : depth + 1;
        for (T part : shape.parts()) {
            visit(part, partDepth, nestedProblems);
        }
    }

    private void visitAbstract(T type, int depth, List<String> found) {
        Class<?> raw = mapper.classOf(type);
        if (!raw.isSealed()) {
            found.add(raw.getName() + " is abstract, and Jackson does not know its subtypes. "
                    + remedy(raw, "Seal it, or add @JsonTypeInfo and @JsonSubTypes."));
            return;
        }
        SealedCases cases = new SealedCases(raw);
        untagged.put(raw, cases);
        for (Class<?> subclass : cases.all()) {
            visit(mapper.subtype(type, subclass), depth + 1, found);
        }
    }

    /** Jackson 3 finds the cases of an annotated sealed type itself, and Jackson 2 must read what it writes. */
    private void visitUnlisted(T type, List<T> listed, int depth) {
        Class<?> raw = mapper.classOf(type);
        JsonTypeInfo info = raw.getAnnotation(JsonTypeInfo.class);
        boolean isDeduced = info != null && info.use() == JsonTypeInfo.Id.DEDUCTION;
        boolean hasList = listed.stream().anyMatch(known -> mapper.classOf(known) != raw);
        if (!raw.isSealed() || raw.isEnum() || (isDeduced && hasList)) { // another case could make deduction ambiguous
            return;
        }
        for (Class<?> subclass : SealedCases.of(raw)) {
            if (listed.stream().noneMatch(known -> mapper.classOf(known) == subclass)) {
                unlisted.add(subclass);
                visit(mapper.subtype(type, subclass), depth + 1, nestedProblems);
            }
        }
    }

    private void checkWritable(T type, List<String> found) throws Exception {
        if (!mapper.findsNoProperties(type)) {
            return;
        }
        Class<?> raw = mapper.classOf(type);
        if (Modifier.isAbstract(raw.getModifiers()) || hasFields(raw)) {
            found.add(raw.getName() + " has no property that Jackson can write. Make it a record, or add getters.");
        } else {
            empty.add(raw);
        }
    }

    private static boolean hasFields(Class<?> type) {
        boolean hasOwn =
                Stream.of(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
        return hasOwn || (type.getSuperclass() != null && hasFields(type.getSuperclass()));
    }

    private static String remedy(Class<?> type, String forJava) {
        for (Annotation annotation : type.getAnnotations()) {
            if (annotation.annotationType().getName().equals("kotlin.Metadata")) {
                return Modifier.isAbstract(type.getModifiers())
                        ? "Seal it and compile it for JVM target 17 or later, or add @JsonTypeInfo."
                        : "A Kotlin class needs jackson-module-kotlin: pass jacksonObjectMapper() to the codec.";
            }
        }
        return forJava;
    }
}
