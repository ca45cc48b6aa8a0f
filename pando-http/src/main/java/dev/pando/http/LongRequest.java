package dev.pando.http;

/** A request that may stay open indefinitely: a stream, or a wait for a lock or an item. Thread-safe. */
interface LongRequest {
    Admission admission();

    /** Checks that the client is still connected. Called every second. */
    void keepAlive(long nowNanos, long keepAliveNanos);

    /** Ends the request early with an error. */
    void end(ProblemException why);
}
