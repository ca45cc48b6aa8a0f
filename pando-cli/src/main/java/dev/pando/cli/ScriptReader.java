package dev.pando.cli;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.transport.tls.TextFiles;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines of a shell script in UTF-8 or UTF-16. A line ends at LF, CRLF or CR, and is returned without waiting
 * for further input. Not thread-safe.
 */
final class ScriptReader {
    /** Lines up to this length are read without asking the cluster for its maximum entry size. */
    private static final int SHORT_LINE_CHARS = 1 << 16;

    private final InputStream in;
    private final IntSupplier maxEntryBytes;
    private final Charset charset;
    private boolean isAfterCarriageReturn;
    private long number;

    /** Blocks until the first two bytes, which determine the encoding, have arrived. */
    ScriptReader(InputStream script, IntSupplier maxEntryBytes) throws IOException {
        this.in = new BufferedInputStream(script);
        this.maxEntryBytes = maxEntryBytes;
        in.mark(2);
        this.charset = TextFiles.charsetOf(in.readNBytes(2));
        in.reset();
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
        byte[] unit = new byte[charset.equals(StandardCharsets.UTF_8) ? 1 : 2];
        int maxChars = SHORT_LINE_CHARS;
        for (int count = read(unit); count > 0; count = read(unit)) {
            int c = count == unit.length ? codeUnit(unit) : -1;
            boolean endsPreviousLine = isAfterCarriageReturn && c == '\n';
            isAfterCarriageReturn = c == '\r';
            if (endsPreviousLine) {
                continue;
            }
            if (c == '\n' || c == '\r') {
                return decode(line);
            }
            if (line.size() == SHORT_LINE_CHARS * unit.length) {
                maxChars += 2 * maxEntryBytes.getAsInt(); // every character of a value may be escaped
            }
            if (line.size() == maxChars * unit.length) {
                throw refusal(
                        ExitCode.FAILED,
                        String.format(Locale.ROOT, "is longer than %,d characters", maxChars),
                        "no entry can be that large");
            }
            line.write(unit, 0, count);
        }
        return line.size() == 0 ? null : decode(line);
    }

    private int read(byte[] unit) throws IOException {
        return in.readNBytes(unit, 0, unit.length);
    }

    private int codeUnit(byte[] unit) {
        if (unit.length == 1) {
            return unit[0];
        }
        int high = charset.equals(StandardCharsets.UTF_16BE) ? 0 : 1;
        return Byte.toUnsignedInt(unit[high]) << 8 | Byte.toUnsignedInt(unit[1 - high]);
    }

    /** Any line may start with a byte order mark, because scripts get concatenated. Comments may hold any bytes. */
    private String decode(ByteArrayOutputStream line) {
        String text = TextFiles.withoutByteOrderMark(line.toString(charset));
        try {
            if (!text.stripLeading().startsWith("#")) {
                charset.newDecoder().decode(ByteBuffer.wrap(line.toByteArray()));
            }
            return text;
        } catch (CharacterCodingException e) {
            throw refusal(ExitCode.USAGE, "is not valid " + charset, "save the script as UTF-8");
        }
    }

    private CommandException refusal(ExitCode exitCode, String what, String advice) {
        return new CommandException(
                exitCode, String.format(Locale.ROOT, "line %,d %s and was not run; %s", number, what, advice));
    }
}
