package dev.pando.cli;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.encoding.Utf8Text;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines of a shell script in UTF-8. A line ends at LF, CRLF or CR, and is returned without waiting for
 * further input. Not thread-safe.
 */
final class ScriptReader {
    /** Lines up to this length are read without asking the cluster for its maximum entry size. */
    private static final int SHORT_LINE_CHARS = 1 << 16;

    private final InputStream in;
    private final IntSupplier maxEntryBytes;
    private boolean isAfterCarriageReturn;
    private long number;

    ScriptReader(InputStream script, IntSupplier maxEntryBytes) {
        this.in = new BufferedInputStream(script);
        this.maxEntryBytes = maxEntryBytes;
    }

    /**
     * Returns the next line, or null at the end of the script.
     *
     * @throws CommandException if the line is malformed, or too long to be a command; a long line is not read to its
     *     end
     */
    @Nullable String next() throws IOException {
        number++;
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int maxChars = SHORT_LINE_CHARS;
        for (int c = in.read(); c >= 0; c = in.read()) {
            boolean endsPreviousLine = isAfterCarriageReturn && c == '\n';
            isAfterCarriageReturn = c == '\r';
            if (endsPreviousLine) {
                continue;
            }
            if (c == '\n' || c == '\r') {
                return decode(line);
            }
            if (line.size() == SHORT_LINE_CHARS) {
                maxChars += 2 * maxEntryBytes.getAsInt(); // every character of a value may be escaped
            }
            if (line.size() == maxChars) {
                throw new CommandException(
                        ExitCode.FAILED,
                        String.format(
                                Locale.ROOT,
                                "line %,d is longer than %,d characters and was not run; no entry can be that large",
                                number,
                                maxChars));
            }
            line.write(c);
        }
        return line.size() == 0 ? null : decode(line);
    }

    /** Any line may start with a byte order mark, because scripts get concatenated. */
    private String decode(ByteArrayOutputStream line) {
        try {
            return Utf8Text.decode(line.toByteArray(), "line " + number + " was not run, because the script");
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }
}
