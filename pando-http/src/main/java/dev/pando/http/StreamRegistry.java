package dev.pando.http;

/** Keeps track of open streams and waiting requests. Implementations are thread-safe. */
interface StreamRegistry {
    /** @throws ProblemException if the stream may not begin */
    void add(LongRequest stream);

    void remove(LongRequest stream);
}
