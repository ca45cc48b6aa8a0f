package dev.pando.http.endpoints;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a body that arrives in chunks into lines. Any bytes after the last newline form a final line. Blank
 * lines are counted but skipped. Not thread-safe.
 */
final class LineSplitter {
    private static final int FIRST_CAPACITY = 8 << 10;

    /** A buffer that grew past this size for a long line is replaced once it is empty. */
    private static final int MAX_IDLE_CAPACITY = 64 << 10;

    private final int maxBytes;
    private byte[] buffer = new byte[FIRST_CAPACITY];

    /** Start of the unconsumed bytes, which extend to {@link #end}. */
    private int begin;

    private int end;

    /** The unconsumed bytes before this position contain no newline. */
    private int searched;

    private boolean isLast;
    private long lineNumber;

    LineSplitter(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the buffer's size in bytes. */
    int capacity() {
        return buffer.length;
    }

    void add(ByteBuffer bytes, boolean last) {
        int more = bytes.remaining();
        if (begin == end && buffer.length > MAX_IDLE_CAPACITY) {
            buffer = new byte[FIRST_CAPACITY];
            begin = 0;
            end = 0;
            searched = 0;
        }
        if (end + more > buffer.length) {
            ensureCapacity(more);
        }
        bytes.get(buffer, end, more);
        end += more;
        isLast = last;
    }

    private void ensureCapacity(int more) {
        int held = end - begin;
        byte[] from = buffer;
        if (held + more > buffer.length) {
            buffer = new byte[Math.max(held + more, 2 * buffer.length)];
        }
        System.arraycopy(from, begin, buffer, 0, held);
        searched -= begin;
        begin = 0;
        end = held;
    }

    /**
     * Returns the next non-blank line without its newline, or null if it is incomplete.
     *
     * @throws ProblemException if the line is too long
     */
    byte @Nullable [] next() {
        byte[] line = nextLine();
        while (line != null && isBlank(line)) {
            line = nextLine();
        }
        return line;
    }

    /** Returns the number of the line that was last returned or found too long, counted from 1. */
    long lineNumber() {
        return lineNumber;
    }

    private static boolean isBlank(byte[] line) {
        for (byte each : line) {
            if (each != ' ' && each != '\t' && each != '\r') {
                return false;
            }
        }
        return true;
    }

    private byte @Nullable [] nextLine() {
        while (searched < end && buffer[searched] != '\n') {
            searched++;
        }
        boolean isComplete = searched < end || (isLast && begin < end);
        if (searched - begin > maxBytes) {
            lineNumber++;
            throw new ProblemException(
                    Problem.TOO_LARGE, "A line of the request body exceeds the limit of " + maxBytes + " bytes.");
        }
        if (!isComplete) {
            return null;
        }
        lineNumber++;
        byte[] line = Arrays.copyOfRange(buffer, begin, searched);
        searched = Math.min(searched + 1, end);
        begin = searched;
        return line;
    }

    /** Returns whether the body has ended and all its lines were consumed. */
    boolean isAtEnd() {
        return isLast && begin == end;
    }
}
