package dev.pando.cli.options;

import dev.pando.core.encoding.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies a key store's password from a file or an environment variable; an argument would be visible to other users.
 * No message contains the password.
 */
final class PasswordSource {
    private static final int MAX_BYTES = 4096;

    private PasswordSource() {}

    /**
     * Returns the file's password, or else the variable's, or null if neither is set. A regular file is read again
     * whenever the store is loaded, so that both can be replaced together.
     *
     * @throws IllegalArgumentException if the file is unusable
     */
    static @Nullable Supplier<char[]> of(@Nullable Path file, String variable) {
        if (file == null) {
            String value = System.getenv(variable);
            return value == null ? null : value::toCharArray;
        }
        char[] first = read(file);
        return Files.isRegularFile(file) ? () -> read(file) : first::clone; // a pipe can be read only once
    }

    /** Returns the file's only line that is not blank. Spaces are part of the password. */
    private static char[] read(Path file) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (NoSuchFileException e) { // the argument may be the password itself
            throw new IllegalArgumentException(
                    "cannot read the password from the file: it does not exist. Pass a file that contains the password");
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the password from " + file + ": " + e, e);
        }
        if (bytes.length > MAX_BYTES) {
            throw notAPassword(file);
        }
        String text = Utf8Text.decode(bytes, "the password file " + file);
        List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
        if (lines.size() > 1) {
            throw notAPassword(file);
        }
        return lines.isEmpty() ? new char[0] : lines.getFirst().toCharArray();
    }

    private static IllegalArgumentException notAPassword(Path file) {
        return new IllegalArgumentException(
                file + " is not a password file: it must have one line of text, up to 4 KiB, with only the password");
    }
}
