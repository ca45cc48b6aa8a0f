package dev.pando.http.request;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory used by buffered request bodies. Thread-safe.
 *
 * <p>A body without {@code Content-Length} counts at its maximum size while it is being read.
 */
public final class BodyBudget {
    private final long maxBytes;
    private final AtomicLong held = new AtomicLong();

    public BodyBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** One request body's reservation. */
    public final class Share implements AutoCloseable {
        private long bytes;
        private boolean isClosed;

        /**
         * Resizes the reservation. A body of any size is admitted if no other body holds a reservation.
         *
         * @throws ProblemException if the limit would be exceeded
         */
        public synchronized void resize(long now) {
            if (isClosed || now == bytes) {
                return;
            }
            long others = held.getAndAdd(now - bytes) - bytes;
            if (now > bytes && others > 0 && others + now > maxBytes) {
                held.addAndGet(bytes - now);
                throw new ProblemException(
                        Problem.OVERLOADED,
                        "Cannot buffer " + now + " bytes of this request body: other requests already use " + others
                                + " of the " + maxBytes + " bytes that this member allows for request bodies.");
            }
            bytes = now;
        }

        /** Releases the reservation. Idempotent. */
        @Override
        public synchronized void close() {
            held.addAndGet(-bytes);
            bytes = 0;
            isClosed = true;
        }
    }

    public Share share(long bytes) {
        Share share = new Share();
        share.resize(bytes);
        return share;
    }
}
