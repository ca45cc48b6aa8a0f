package dev.pando.http;

/** A request that may stay open indefinitely: a stream, or a wait for a lock or an item. Thread-safe. */
interface LongRequest {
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
