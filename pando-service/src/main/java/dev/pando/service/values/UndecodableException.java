package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;

/** A row's JSON does not fit its declared class. */
public final class UndecodableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String path;

    UndecodableException(Class<?> type, IOException cause) {
        super(messageOf(type, cause), cause);
        this.path = pathOf(cause);
    }

    /** Returns the names that lead to the failing part, each after a dot. */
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

    private static String messageOf(Class<?> type, IOException cause) {
        String reason = cause instanceof JsonProcessingException json ? json.getOriginalMessage() : cause.getMessage();
        return "Cannot decode " + type.getSimpleName() + pathOf(cause) + " from JSON: " + reason
                + ". If that field's type has changed, restore it or widen it. To narrow it, add a field with a new name.";
    }
}
