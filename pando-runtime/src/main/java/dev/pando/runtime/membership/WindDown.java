package dev.pando.runtime.membership;

import java.util.concurrent.CompletableFuture;

/** Finishes the application's calls before a member closes or leaves. Runs on the node's event loop. */
public interface WindDown {
    /**
     * Rejects new calls with this message, and finishes the accepted ones. A second call joins the first.
     *
     * @return completes on the node's loop when the calls have finished, or when waiting longer is not justified
     */
    CompletableFuture<Void> begin(String rejection);

    /** Accepts calls again, because the member keeps running. */
    void cancel();
}
