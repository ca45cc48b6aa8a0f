package dev.pando.service.tools;

import dev.pando.OutcomeUnknownException;
import org.jspecify.annotations.Nullable;

/**
 * Warns a caller that the JSON of a replayed command's result or error would decode to a different value. The command
 * has already changed the state, so only its call can fail. The warning travels in the outcome's {@link
 * Reply#UNCOMPARED} text, so that the outcome's checksum is equal in all releases. Stateless.
 */
public final class Inexact {
    private static final String PREFIX = "@inexact ";

    private Inexact() {}

    /** Runs a check, and returns the warning if it throws, or else null. */
    public static @Nullable String warningOf(Runnable check) {
        try {
            check.run();
            return null;
        } catch (RuntimeException e) { // any failure that left this method would halt the service
            return PREFIX + e.getMessage();
        }
    }

    /** Returns an error's message, with a space in front if {@link #check} would mistake it for a warning. */
    public static @Nullable String escape(@Nullable String message) {
        return message != null && message.startsWith(PREFIX) ? " " + message : message;
    }

    /** @throws OutcomeUnknownException if an outcome's text is a warning */
    public static void check(@Nullable String uncompared) {
        if (uncompared != null && uncompared.startsWith(PREFIX)) {
            throw new OutcomeUnknownException("The command was applied, but its outcome cannot be returned. "
                    + uncompared.substring(PREFIX.length()));
        }
    }
}
