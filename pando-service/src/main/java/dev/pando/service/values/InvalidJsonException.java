package dev.pando.service.values;

import org.jspecify.annotations.Nullable;

/** A caller's JSON is not a request of the declared type. The message is meant for that caller. */
public final class InvalidJsonException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String field;

    public InvalidJsonException(String field, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.field = field;
    }

    /** Returns the path of the faulty field, such as {@code lines[0].count}; empty if the whole request is faulty. */
    public String field() {
        return field;
    }
}
