package dev.pando.lab.demo;

import dev.pando.cli.support.LineReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the lines of the demo's input file that one {@link Sender} appends: with n senders, every nth line. Not
 * thread-safe.
 */
public final class SenderLines implements AutoCloseable {
    private final LineReader lines;
    private final int sender;
    private final int senders;
    private final long limit;

    /** @param limit the number of input lines to consider */
    SenderLines(LineReader lines, int sender, int senders, long limit) {
        this.lines = lines;
        this.sender = sender;
        this.senders = senders;
        this.limit = limit;
    }

    /** Returns this sender's next line, or null at the end. */
    public byte @Nullable [] next() throws IOException {
        byte[] line = lines.next();
        while (line != null && index() < limit && index() % senders != sender) {
            line = lines.next();
        }
        return index() < limit ? line : null;
    }

    /** The position in the whole input, from 0, of the line that {@link #next} last returned. */
    public long index() {
        return lines.number() - 1;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
