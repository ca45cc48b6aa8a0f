package dev.pando.http.connection;

import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;

/**
 * Configures Jetty so that a buffer never passes from one connection to another.
 *
 * <p>Jetty rejects a malformed request on a second thread, which then reads from the connection while the first thread
 * may still be parsing. One of the threads can release the input buffer while the other still uses it. A pool would
 * give that buffer to another connection, and so corrupt the request of a different client.
 *
 * <p>Jetty can also release a TLS buffer while a pending write still refers to it.
 */
public final class ConnectionBuffers {
    /** Allocates a new buffer each time, and leaves released buffers to the garbage collector. */
    public static final ByteBufferPool ALLOCATOR = ByteBufferPool.NON_POOLING;

    /** Small, because each of thousands of waiting requests may hold an input buffer on the heap. */
    static final int INPUT_BUFFER_BYTES = 2 << 10;

    /** Jetty skips up to this much of a body that was left unread. If more remains, it closes the connection. */
    private static final int MAX_SKIPPED_BODY_BYTES = 128 << 10;

    private ConnectionBuffers() {}

    /**
     * Switches the configuration to heap buffers, and returns a connection factory that uses it. Direct buffers are too
     * slow to allocate for each request, or for each chunk of a stream.
     */
    public static HttpConnectionFactory connectionFactory(HttpConfiguration http) {
        http.setUseInputDirectByteBuffers(false);
        http.setUseOutputDirectByteBuffers(false);
        http.setMaxUnconsumedRequestContentReads(MAX_SKIPPED_BODY_BYTES / INPUT_BUFFER_BYTES);
        HttpConnectionFactory factory = new HttpConnectionFactory(http);
        factory.setInputBufferSize(INPUT_BUFFER_BYTES);
        return factory;
    }
}
