package dev.pando.http.request;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.internal.limit.HeapLimit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the memory of the objects that are decoded from request bodies, which can be 30 times the size of the JSON.
 *
 * <p>All requests share one budget. A single request may still need up to twice the budget, so that a server accepts
 * any request that its heap can hold. No request is charged more than three quarters of the budget, so a very large one
 * excludes other large requests, but leaves capacity for ordinary ones. Thread-safe.
 */
public final class DecodedBodies {
    public static final DecodedBodies PROCESS = new DecodedBodies(HeapLimit.HTTP_DECODED_BODIES.bytes());

    private final long limitBytes;
    private final BodyBudget budget;

    DecodedBodies(long limitBytes) {
        this.limitBytes = limitBytes;
        this.budget = new BodyBudget(limitBytes);
    }

    /** Returns what decoding needs besides the objects: buffers for text, and the request in its encoded form. */
    public static long buffersOf(byte[] body) {
        return 2L * body.length;
    }

    /** @throws ProblemException if the request exceeds the limit for one request, or the budget is exhausted */
    BodyBudget.Share reserve(long bytes) {
        long maxBytes = 2 * limitBytes;
        if (bytes > maxBytes) {
            throw new ProblemException(
                    Problem.TOO_LARGE,
                    "The request body would take about " + bytes + " bytes once it is decoded, but this member's heap"
                            + " allows " + maxBytes + ". Send fewer values in each request.");
        }
        return budget.share(Math.min(bytes, limitBytes / 4 * 3));
    }

    /**
     * Starts a call that decodes a body, and reserves memory for it until it completes.
     *
     * @throws ProblemException if the request exceeds the limit for one request, or the budget is exhausted
     */
    public <T> CompletableFuture<T> during(long bytes, Supplier<CompletableFuture<T>> call) {
        BodyBudget.Share share = reserve(bytes);
        try {
            return call.get().whenComplete((done, failure) -> share.close());
        } catch (RuntimeException | Error e) {
            share.close();
            throw e;
        }
    }
}
