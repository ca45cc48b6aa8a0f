package dev.pando.cli.support;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Standard error. Passes text through until it is given a {@link Format}, and from then on prints each line as a log
 * record, so that a command need not know the log format. Thread-safe.
 */
public final class ErrorStream extends PrintStream {
    private final Lines lines;
    private final List<String> pendingWarnings = new ArrayList<>();

    /** Renders a message as a log record. */
    public interface Format {
        /** Returns the record with its line ending. */
        String record(Level level, String message, @Nullable Throwable cause);
    }

    ErrorStream(PrintStream target) {
        this(new Lines(target));
    }

    private ErrorStream(Lines lines) {
        super(lines, true, StandardCharsets.UTF_8);
        this.lines = lines;
    }

    /** Returns the stream behind the formatting, or the given stream if it does not format. */
    public static PrintStream unformatted(PrintStream stream) {
        return stream instanceof ErrorStream formatting ? formatting.lines.target : stream;
    }

    /** Holds a warning until the format is known: until the next {@link #setFormat} or error. */
    public synchronized void warnAfterParsing(String message) {
        pendingWarnings.add(message);
    }

    /** @param format null to pass text through */
    public synchronized void setFormat(@Nullable Format format) {
        lines.format = format;
        printPendingWarnings();
    }

    boolean isFormatted() {
        return lines.format != null;
    }

    /** Prints an error and, if there is a cause, its stack trace. With a format, both are one record. */
    synchronized void error(String message, @Nullable Throwable cause) {
        printPendingWarnings();
        report(Level.ERROR, message, cause);
    }

    private void printPendingWarnings() {
        pendingWarnings.forEach(warning -> report(Level.WARN, warning, null));
        pendingWarnings.clear();
    }

    private void report(Level level, String message, @Nullable Throwable cause) {
        Format format = lines.format;
        if (format != null) {
            lines.target.print(format.record(level, message, cause));
            return;
        }
        println(message);
        if (cause != null) {
            cause.printStackTrace(this);
        }
    }

    /** Guarded by the lock of the enclosing stream. */
    private static final class Lines extends OutputStream {
        private final PrintStream target;
        private final ByteArrayOutputStream incomplete = new ByteArrayOutputStream();
        private volatile @Nullable Format format;

        Lines(PrintStream target) {
            this.target = target;
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) {
            Format current = format;
            if (current == null) {
                target.write(source, offset, length);
                return;
            }
            for (int i = offset; i < offset + length; i++) {
                if (source[i] == '\n') {
                    endLine(current);
                } else {
                    incomplete.write(source[i]);
                }
            }
        }

        private void endLine(Format current) {
            String line = incomplete.toString(StandardCharsets.UTF_8).stripTrailing();
            incomplete.reset();
            if (!line.isEmpty()) {
                target.print(current.record(Level.INFO, line, null));
            }
        }

        @Override
        public void flush() {
            target.flush();
        }
    }
}
