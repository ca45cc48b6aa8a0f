package dev.pando.http.request;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.internal.Failures;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.util.thread.Invocable;

/**
 * Reads a whole request body into an array, on Jetty's threads and without blocking. Jetty's own methods for that differ
 * between 12.0 and 12.1, and the application selects the version.
 */
final class BodyReader implements Invocable.Task {
    private final Content.Source source;
    private final int maxBytes;
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();

    private byte[] buffer = new byte[0];
    private int length;

    private BodyReader(Content.Source source, int maxBytes) {
        this.source = source;
        this.maxBytes = maxBytes;
    }

    /** Returns a future that fails with a {@link ProblemException} if the body is too large or incomplete. */
    static CompletableFuture<byte[]> read(Content.Source source, int maxBytes) {
        BodyReader reader = new BodyReader(source, maxBytes);
        reader.run();
        return reader.body;
    }

    static ProblemException tooLarge(int maxBytes) {
        return new ProblemException(Problem.TOO_LARGE, "The request body exceeds the limit of " + maxBytes + " bytes.");
    }

    @Override
    public void run() {
        try {
            readAvailable();
        } catch (RuntimeException | OutOfMemoryError e) {
            body.completeExceptionally(e);
        }
    }

    private void readAvailable() {
        while (true) {
            Content.Chunk chunk = source.read();
            if (chunk == null) {
                source.demand(this); // Jetty calls run() again when more has arrived
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                throw problemOf(chunk.getFailure());
            }
            try {
                append(chunk);
            } finally {
                chunk.release();
            }
            if (chunk.isLast()) {
                body.complete(length == buffer.length ? buffer : Arrays.copyOf(buffer, length));
                return;
            }
        }
    }

    private void append(Content.Chunk chunk) {
        int chunkBytes = chunk.remaining();
        if (chunkBytes > maxBytes - length) {
            throw tooLarge(maxBytes);
        }
        if (chunkBytes > buffer.length - length) {
            long grownBytes = Math.max(length + chunkBytes, 2L * length);
            buffer = Arrays.copyOf(buffer, (int) Math.min(maxBytes, grownBytes));
        }
        chunk.get(buffer, length, chunkBytes);
        length += chunkBytes;
    }

    private static ProblemException problemOf(Throwable cause) {
        return cause instanceof ProblemException problem
                ? problem
                : ProblemException.invalid("The request body was cut short: " + Failures.messageOf(cause));
    }

    @Override
    public InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }
}
