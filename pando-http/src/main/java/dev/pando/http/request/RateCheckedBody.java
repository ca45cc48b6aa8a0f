package dev.pando.http.request;

import dev.pando.http.problem.ProblemException;
import org.eclipse.jetty.io.Content;

/**
 * A request body that fails on its next chunk if it is arriving too slowly. A connection that stalls completely is
 * handled by the idle timeout instead.
 */
record RateCheckedBody(Content.Source body, MinimumRate pace) implements Content.Source {

    @Override
    public Content.Chunk read() {
        Content.Chunk chunk = body.read();
        if (chunk == null || Content.Chunk.isFailure(chunk)) {
            return chunk;
        }
        try {
            pace.received(chunk.remaining());
            return chunk;
        } catch (ProblemException tooSlow) {
            chunk.release();
            return Content.Chunk.from(tooSlow);
        }
    }

    @Override
    public void demand(Runnable callback) {
        body.demand(callback);
    }

    /** Ignores the reader's failure. Failing the request itself would prevent sending the error response. */
    @Override
    public void fail(Throwable failure) {}
}
