package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;

/** A row's JSON does not fit its declared class. */
public final class UndecodableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String path;
    private final String reason;

    UndecodableException(Class<?> type, IOException cause) {
        super(reasonOf(type, cause) + " " + adviceFor(cause), cause);
        this.reason = reasonOf(type, cause);
        this.path = pathOf(cause);
    }

    UndecodableException(Class<?> type, UnsetFields.Pending missing) {
        super(reasonOf(type, missing) + " Make it an Optional, or first give it a value in each row.");
        this.reason = reasonOf(type, missing);
        this.path = "." + missing.name();
    }

    /** Returns whether the row lacks a field that must have a value. */
    public boolean isMissing() {
        return getCause() == null;
    }

    /** Returns the path to the failing part, such as {@code .order.item}. For a missing field, only the last step. */
    public String path() {
        return path;
    }

    private static String pathOf(IOException cause) {
        if (!(cause instanceof JsonMappingException mapping)) {
            return "";
        }
        return mapping.getPath().stream()
                .filter(step -> step.getFieldName() != null && !(step.getFrom() instanceof Map<?, ?>))
                .map(step -> "." + step.getFieldName())
                .collect(Collectors.joining());
    }

    /** Returns the message without its advice for a changed type. */
    String reason() {
        return reason;
    }

    private static String reasonOf(Class<?> type, IOException cause) {
        String reason = cause instanceof JsonProcessingException json ? json.getOriginalMessage() : cause.getMessage();
        return "Cannot decode " + type.getSimpleName() + pathOf(cause) + " from JSON: "
                + String.valueOf(reason).replaceFirst("\\.?$", ".");
    }

    private static String reasonOf(Class<?> type, UnsetFields.Pending missing) {
        return "The field " + type.getSimpleName() + "." + missing.path() + " has no value, which its type "
                + missing.field().field().getType() + " cannot hold.";
    }

    private static String adviceFor(IOException cause) {
        return cause instanceof ValueInstantiationException
                ? "Its constructor must accept the stored rows, so make an added field an Optional."
                : "If that field's type has changed, restore it or widen it. To narrow it, add a field with a new name.";
    }
}
