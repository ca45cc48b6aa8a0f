package dev.pando.transport.tls;

import dev.pando.transport.internal.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a small TLS file whole. */
final class FileBytes {
    private static final int MAX_BYTES = 1 << 20;

    private FileBytes() {}

    /** @param kind what the file should be, for messages */
    static byte[] read(Path path, String kind) throws UnusableFileException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new UnusableFileException(
                        path + " is larger than 1 MiB, which is too large for a TLS " + kind + ".");
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new UnusableFileException(path + " does not exist: give the path of a " + kind + ".", e);
        } catch (AccessDeniedException e) {
            throw new UnusableFileException(path + " is not readable by this process: check its permissions.", e);
        } catch (IOException e) {
            throw new UnusableFileException(path + " can't be read: " + Failures.messageOf(e) + ".", e);
        }
    }
}
