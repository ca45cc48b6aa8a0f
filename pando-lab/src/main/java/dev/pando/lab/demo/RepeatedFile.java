package dev.pando.lab.demo;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A stream that repeats a file endlessly, or ends immediately if the file is empty. Adds a newline after the last line
 * if the file has none. Not thread-safe.
 */
final class RepeatedFile extends InputStream {
    private final Path file;
    private InputStream in;
    /** True if nothing has been read since the file was last opened. */
    private boolean isAtStart = true;

    private byte lastByte = '\n';

    RepeatedFile(Path file) throws IOException {
        this.file = file;
        this.in = Files.newInputStream(file);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        int count = in.read(target, offset, length);
        if (count < 0 && !isAtStart) {
            if (lastByte != '\n') {
                lastByte = '\n';
                target[offset] = '\n';
                return 1;
            }
            in.close();
            in = Files.newInputStream(file);
            isAtStart = true;
            count = in.read(target, offset, length);
        }
        if (count > 0) {
            isAtStart = false;
            lastByte = target[offset + count - 1];
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
