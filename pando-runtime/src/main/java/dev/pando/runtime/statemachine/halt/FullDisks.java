package dev.pando.runtime.statemachine.halt;

import dev.pando.storage.DiskFullException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a full disk in what a state machine's store has thrown. Java has no exception type for a full disk, so
 * this class also matches messages. Stateless.
 */
public final class FullDisks {
    /** What Linux, macOS, Windows and SQLite report. */
    private static final List<String> MESSAGES = List.of(
            "no space left on device",
            "disk quota exceeded",
            "not enough space on the disk",
            "database or disk is full");

    private static final int MAX_CAUSES = 100;

    private FullDisks() {}

    public static boolean hasCaused(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (isReportedBy(cause)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** Stores report I/O errors as checked exceptions. The message of any other may quote a command. */
    private static boolean isReportedBy(Throwable failure) {
        String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return failure instanceof DiskFullException
                || (!(failure instanceof RuntimeException) && MESSAGES.stream().anyMatch(message::contains));
    }
}
