package dev.pando.http.request;

import java.io.IOException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Finds out whether a request's client has disconnected. Jetty does not read from a connection while its request is
 * being handled, and so does not notice that. This class reads instead. Thread-safe.
 */
final class DisconnectProbe {
    private static final int PROBE_BYTES = 256;

    /** To see a disconnect, a probe must first read all pipelined bytes. It gives up beyond this many. */
    private static final int MAX_DISCARDED_BYTES = 64 << 10;

    private final Request request;
    private boolean isStopped;
    private boolean hasConsumedBytes;

    DisconnectProbe(Request request) {
        this.request = request;
    }

    /** Does not block. Discards what it reads, so the request's body must not be needed any more. */
    synchronized boolean isDisconnected() {
        if (isStopped) {
            return false;
        }
        EndPoint client = request.getConnectionMetaData().getConnection().getEndPoint();
        try {
            int discardedBytes = 0;
            while (discardedBytes <= MAX_DISCARDED_BYTES) {
                int bytes = client.fill(BufferUtil.allocate(PROBE_BYTES));
                if (bytes <= 0) {
                    return bytes < 0;
                }
                hasConsumedBytes = true;
                discardedBytes += bytes;
            }
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Stops probing. Call this before sending the response, after which Jetty reads from the connection again. */
    synchronized void stop(Response response) {
        if (hasConsumedBytes && !isStopped) {
            // The probe discarded part of a pipelined request. Closing makes the client send that request again.
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
        isStopped = true;
    }
}
