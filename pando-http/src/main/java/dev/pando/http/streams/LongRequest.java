package dev.pando.http.streams;

import dev.pando.http.access.Admission;
import dev.pando.http.problem.ProblemException;

/** A request that may stay open indefinitely: a stream, or a wait for a lock or an item. Thread-safe. */
public interface LongRequest {
    /** Returns the decision that admitted the request, which {@link ActiveStreams} checks again every second. */
    Admission admission();

    /**
     * Checks that the client is still connected. The server's timer calls this every second.
     *
     * @param keepAliveNanos how long a stream may be idle before it sends a keep-alive
     */
    void keepAlive(long nowNanos, long keepAliveNanos);

    /** Ends the request early with an error. */
    void end(ProblemException why);
}
