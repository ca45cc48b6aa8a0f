package dev.pando.http.streams;

import dev.pando.http.access.Admission;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Format;
import java.nio.ByteBuffer;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IteratingCallback;
import org.jspecify.annotations.Nullable;

/**
 * A streaming response. It pulls the next chunk from its source only after the previous one was written, so a slow
 * client blocks no other client and builds no backlog. Any thread may call {@link #iterate} to signal that more data
 * may be available.
 */
public final class StreamingResponse extends IteratingCallback implements LongRequest {
    private final Exchange exchange;
    private final Response response;
    private final Callback callback;
    private final Format format;
    private final Source source;
    private final MemberStreams followers;

    private volatile long lastWriteNanos = System.nanoTime();
    private volatile boolean isKeepAliveDue;
    private volatile @Nullable ProblemException end;
    private boolean isLastWritten;

    /** Produces a stream's data. Its methods are called by one thread at a time, and must not block. */
    public interface Source {
        /**
         * Returns the next chunk, or null if none is available. After returning null, the source calls
         * {@link StreamingResponse#iterate} when it has more.
         *
         * @throws ProblemException to end the stream with an error
         */
        @Nullable Chunk next();

        /** Called when the stream has ended. No more chunks are requested. */
        void ended();
    }

    /** @param isLast whether this chunk ends the response */
    public record Chunk(ByteBuffer bytes, boolean isLast) {
        public static final Chunk END = new Chunk(ByteBuffer.allocate(0), true);

        public static Chunk of(byte[] bytes) {
            return new Chunk(ByteBuffer.wrap(bytes), false);
        }
    }

    StreamingResponse(
            Exchange exchange,
            Response response,
            Callback callback,
            Format format,
            Source source,
            MemberStreams followers) {
        this.exchange = exchange;
        this.response = response;
        this.callback = callback;
        this.format = format;
        this.source = source;
        this.followers = followers;
    }

    /** Creates a response that sends whatever the source produces. */
    public static StreamingResponse of(Exchange exchange, Format format, Source source, MemberStreams followers) {
        Exchange.StreamTarget target = exchange.startStream(format);
        return new StreamingResponse(exchange, target.response(), target.callback(), format, source, followers);
    }

    @Override
    public Admission admission() {
        return exchange.admission();
    }

    /** Starts the stream, or sends an error if it may not begin. */
    public void begin() {
        try {
            followers.add(this);
        } catch (ProblemException full) {
            source.ended();
            exchange.fail(full);
            return;
        }
        iterate();
    }

    /**
     * Sends a keep-alive if the stream has been idle for the given time. The client learns that the connection is
     * alive, and the server detects a client that is gone.
     */
    @Override
    public void keepAlive(long nowNanos, long keepAliveNanos) {
        if (nowNanos - lastWriteNanos >= keepAliveNanos) {
            isKeepAliveDue = true;
            iterate();
        }
    }

    @Override
    public void end(ProblemException why) {
        end = why;
        iterate();
    }

    @Override
    protected Action process() {
        if (isLastWritten) {
            return Action.SUCCEEDED;
        }
        // The first chunk decides the status. A response to HEAD ends there, and Jetty discards its body.
        Chunk chunk = exchange.isHead() && response.isCommitted() ? Chunk.END : nextOrProblem();
        if (chunk == null && isKeepAliveDue) {
            chunk = Chunk.of(format.keepAlive());
        }
        if (chunk == null) {
            return Action.IDLE;
        }
        isKeepAliveDue = false;
        isLastWritten = chunk.isLast();
        lastWriteNanos = System.nanoTime();
        response.write(chunk.isLast(), chunk.bytes(), this);
        return Action.SCHEDULED;
    }

    private @Nullable Chunk nextOrProblem() {
        ProblemException ended = end;
        if (ended != null) {
            return last(ended);
        }
        try {
            return source.next();
        } catch (RuntimeException e) {
            return last(ProblemException.of(e));
        }
    }

    /**
     * Returns a final problem event. Newline-delimited JSON cannot carry an error, so that kind of stream is aborted
     * instead, which clients detect.
     */
    private Chunk last(ProblemException why) {
        if (!response.isCommitted() || format == Format.LINES) {
            throw why;
        }
        return new Chunk(ByteBuffer.wrap(Format.problemEvent(why)), true);
    }

    @Override
    protected void onCompleteSuccess() {
        finish();
        callback.succeeded();
    }

    @Override
    protected void onCompleteFailure(Throwable cause) {
        finish();
        exchange.fail(cause);
    }

    private void finish() {
        followers.remove(this);
        source.ended();
    }
}
