package dev.pando.lab.demo;

import dev.pando.cli.support.LineReader;
import dev.pando.cli.support.LineTooLongException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file whose lines the demo appends, one log entry each. It is streamed whenever needed and never held in memory.
 * Several clients (senders) share the work: line {@code i}, counted from 0, is appended by sender
 * {@code i mod senders}.
 *
 * @param file the input file, which may contain any bytes
 * @param lines the number of lines to append: the file's line count, unless it is {@link #repeated}
 * @param bytes the total size of the file's lines, excluding newlines
 * @param maxLineBytes the maximum length of a line
 */
public record Input(Path file, long lines, long bytes, int maxLineBytes) {

    /**
     * Counts the lines of a file.
     *
     * @throws LineTooLongException if a line exceeds the maximum entry size
     */
    public static Input of(Path file, int maxLineBytes) throws IOException {
        long count = 0;
        long bytes = 0;
        try (LineReader lines = new LineReader(Files.newInputStream(file), maxLineBytes)) {
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                count++;
                bytes += line.length;
            }
        }
        return new Input(file, count, bytes, maxLineBytes);
    }

    /**
     * Copies a stream to a file, so that it can be read again for verification.
     *
     * @throws LineTooLongException as soon as a line exceeds the maximum entry size
     */
    public static Input spool(InputStream in, Path file, int maxLineBytes) throws IOException {
        LineReader lines = new LineReader(in, maxLineBytes);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                out.write(line);
                out.write('\n');
            }
        }
        return of(file, maxLineBytes);
    }

    /** Returns an input of {@code total} lines that repeats the file as often as needed. */
    public Input repeated(long total) {
        return new Input(file, total, bytes, maxLineBytes);
    }

    /** The lines of one sender, in order. */
    public SenderLines linesOf(int sender, int senders) throws IOException {
        return new SenderLines(new LineReader(new RepeatedFile(file), maxLineBytes), sender, senders, lines);
    }
}
