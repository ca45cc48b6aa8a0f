package dev.pando.service.declarations;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.JsonService;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The commands, queries and errors of a service, by name and by class. Only these are ever decoded. Immutable. */
public final class Declarations {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");

    private final String service;
    private final ObjectMapper mapper;
    private final Map<String, Declared> byName = new LinkedHashMap<>();
    private final Map<Class<?>, Declared> byClass = new HashMap<>();

    /** A command, a query or an error. */
    interface Declared {
        String name();

        Class<?> type();
    }

    public Declarations(String service, ObjectMapper mapper) {
        this.service = Objects.requireNonNull(service, "name");
        this.mapper = mapper;
    }

    public String service() {
        return service;
    }

    public ObjectMapper mapper() {
        return mapper;
    }

    /** @param kind {@code Command} or {@code Query} */
    public Declarations withRequest(String name, Class<?> type, Class<?> kind) {
        return adding(name, type, () -> RequestType.of(name, type, kind, mapper));
    }

    public Declarations withError(String name, Class<? extends RuntimeException> type) {
        return adding(name, type, () -> new ErrorType(name, type, mapper));
    }

    private Declarations adding(String name, Class<?> type, Supplier<Declared> declaration) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(type, "type");
        try {
            requireNew(name, type);
            return replacing(declaration.get());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Service '" + service + "' cannot declare " + type.getName() + " as '" + name + "'. "
                            + e.getMessage(),
                    e);
        }
    }

    public static void checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "A name must have 1 to 100 ASCII letters, digits, dots, hyphens and underscores.");
        }
    }

    private void requireNew(String name, Class<?> type) {
        checkName(name);
        Declared earlier = byName.containsKey(name) ? byName.get(name) : byClass.get(type);
        if (earlier != null) {
            throw new IllegalArgumentException(
                    "It already declares the " + earlier + ". Use each name and each class once.");
        }
        if (Modifier.isAbstract(type.getModifiers())) {
            throw new IllegalArgumentException("The type is abstract. Declare each of its subclasses instead.");
        }
    }

    public Declarations replacing(Declared declared) {
        Declarations copy = new Declarations(service, mapper);
        copy.byName.putAll(byName);
        copy.byName.put(declared.name(), declared);
        copy.byClass.putAll(byClass);
        copy.byClass.put(declared.type(), declared);
        return copy;
    }

    public @Nullable Declared named(String name) {
        return byName.get(name);
    }

    public List<RequestType> requests() {
        return byName.values().stream()
                .filter(RequestType.class::isInstance)
                .map(RequestType.class::cast)
                .toList();
    }

    public List<ErrorType> errors() {
        return byName.values().stream()
                .filter(ErrorType.class::isInstance)
                .map(ErrorType.class::cast)
                .toList();
    }

    public int highestVersion() {
        return requests().stream().mapToInt(RequestType::highestVersion).max().orElse(0);
    }

    /** @throws IllegalArgumentException if the class is not declared */
    public RequestType request(Class<?> type) {
        if (byClass.get(type) instanceof RequestType request) {
            return request;
        }
        throw new IllegalArgumentException("Service '" + service + "' does not declare " + type.getName()
                + ". Declare it with command() or query(), and use the copy of the service that the method returns.");
    }

    /**
     * Finds the request whose name a caller has sent.
     *
     * @param kind {@code Command} or {@code Query}
     */
    public RequestType request(String name, Class<?> kind) {
        if (byName.get(name) instanceof RequestType request && kind.isAssignableFrom(request.type())) {
            return request;
        }
        if (!isName(name)) {
            throw Frame.malformed();
        }
        throw new IllegalArgumentException("Service '" + service + "' has no "
                + kind.getSimpleName().toLowerCase(Locale.ROOT) + " '" + name
                + "' on this member. Upgrade the members to a release that declares it.");
    }

    /** Returns whether any release could declare a request with this name. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Finds the command or query whose name a person has typed, or lists the known names. */
    public RequestType typedRequest(String name) {
        if (byName.get(name) instanceof RequestType request) {
            return request;
        }
        throw new IllegalArgumentException("Service '" + service + "' has no such command or query. Commands: "
                + namesOf(JsonService.Kind.COMMAND) + ". Queries: " + namesOf(JsonService.Kind.QUERY) + ".");
    }

    private String namesOf(JsonService.Kind kind) {
        List<String> names = requests().stream()
                .filter(request -> request.kind() == kind)
                .map(RequestType::name)
                .toList();
        return names.isEmpty() ? "none" : String.join(", ", names);
    }

    /** Returns the outcome for an exception whose class or superclass is a declared error, and otherwise empty. */
    public Optional<ServiceOutcome> failureOf(Throwable thrown) {
        return errorOf(thrown).map(error -> error.toReplayedOutcome(thrown));
    }

    /**
     * Like {@link #failureOf}, for a call that no member replays.
     *
     * @throws IllegalArgumentException if the caller would decode a field as another value
     */
    public Optional<ServiceOutcome> exactFailureOf(Throwable thrown) {
        errorOf(thrown).ifPresent(error -> error.requireExact(thrown));
        return errorOf(thrown).map(error -> error.toOutcome(thrown));
    }

    private Optional<ErrorType> errorOf(Throwable thrown) {
        for (Class<?> type = thrown.getClass(); type != null; type = type.getSuperclass()) {
            if (byClass.get(type) instanceof ErrorType error) {
                return Optional.of(error);
            }
        }
        return Optional.empty();
    }
}
