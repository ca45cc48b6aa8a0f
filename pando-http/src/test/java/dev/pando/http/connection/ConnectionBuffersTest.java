package dev.pando.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.junit.jupiter.api.Test;

/** Checks which buffers Jetty's pool reuses. {@link ConnectionIsolationTest} shows why that matters. */
final class ConnectionBuffersTest {
    private final HttpConfiguration http = new HttpConfiguration();
    private final HttpConnectionFactory connections = ConnectionBuffers.connectionFactory(http);
    private final ByteBufferPool pool = ConnectionBuffers.newPool();

    @Test
    void releasedInputBufferIsNotReused() {
        ByteBuffer first = acquireAndRelease(connections.getInputBufferSize());
        ByteBuffer second = acquireAndRelease(connections.getInputBufferSize());

        assertThat(second).isNotSameAs(first);
    }

    @Test
    void releasedResponseHeaderBufferIsReused() {
        ByteBuffer first = acquireAndRelease(http.getResponseHeaderSize());
        ByteBuffer second = acquireAndRelease(http.getResponseHeaderSize());

        assertThat(second).isSameAs(first);
    }

    private ByteBuffer acquireAndRelease(int bytes) {
        RetainableByteBuffer buffer = pool.acquire(bytes, /* direct= */ false);
        ByteBuffer memory = buffer.getByteBuffer();
        buffer.release();
        return memory;
    }
}
