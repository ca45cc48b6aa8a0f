package dev.pando.runtime.env;

import dev.pando.internal.Failures;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/**
 * Writes lines to an SLF4J logger, at a level that the caller chooses. It uses only methods that SLF4J 1.7 has too.
 * Thread-safe.
 *
 * <p>The application's logging provider can throw, for example if its version does not fit the API's. The callers are
 * often in the middle of a step, or are stopping after another failure, so this class never throws.
 */
public final class LogWriter {
    /** Whether a provider's failure has been reported. A broken provider would otherwise fail for every line. */
    private static final AtomicBoolean HAS_REPORTED_FAILURE = new AtomicBoolean();

    private final Logger logger;
    private final Consumer<Throwable> onFailure;

    /** @param onFailure receives what the logging provider throws */
    public LogWriter(Logger logger, Consumer<Throwable> onFailure) {
        this.logger = logger;
        this.onFailure = onFailure;
    }

    /** Replaces each <code>{}</code> of a message with an argument. */
    public static String format(String message, @Nullable Object... arguments) {
        return MessageFormatter.arrayFormat(message, arguments, null).getMessage();
    }

    public boolean isEnabled(Level level) {
        try {
            return switch (level) {
                case ERROR -> logger.isErrorEnabled();
                case WARN -> logger.isWarnEnabled();
                case INFO -> logger.isInfoEnabled();
                case DEBUG -> logger.isDebugEnabled();
                case TRACE -> logger.isTraceEnabled();
            };
        } catch (Throwable failure) {
            report(failure);
            return false;
        }
    }

    /** @param suffix the last arguments of the message, which follow {@code arguments} */
    public void write(
            Level level, @Nullable Throwable cause, String message, @Nullable Object[] arguments, Object... suffix) {
        int count = arguments.length + suffix.length;
        @Nullable Object[] all = Arrays.copyOf(arguments, cause == null ? count : count + 1, Object[].class);
        System.arraycopy(suffix, 0, all, arguments.length, suffix.length);
        if (cause != null) {
            all[count] = cause; // SLF4J takes a last argument that has no placeholder as the cause
        }
        try {
            switch (level) {
                case ERROR -> logger.error(message, all);
                case WARN -> logger.warn(message, all);
                case INFO -> logger.info(message, all);
                case DEBUG -> logger.debug(message, all);
                case TRACE -> logger.trace(message, all);
            }
        } catch (Throwable failure) {
            report(failure);
        }
    }

    private void report(Throwable thrown) {
        Throwable failure = Failures.contained(thrown);
        onFailure.accept(failure);
        boolean isFirst = HAS_REPORTED_FAILURE.compareAndSet(false, true);
        if (isFirst) {
            logThroughJdk("Pando's log lines are being lost, because the SLF4J provider threw " + failure);
        }
    }

    private static void logThroughJdk(String message) {
        try {
            System.getLogger("dev.pando").log(System.Logger.Level.ERROR, message);
        } catch (Throwable e) {
            // The application has routed the JDK's logging to the same provider.
        }
    }
}
