package dev.pando.transport.tcp;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The buffers through which one selector thread reads all of its channels. Their contents last for one read. */
final class ReadBuffers {
    /** The most that one read returns, which bounds how long a connection holds the thread. */
    static final int READ_BYTES = 128 << 10;

    /** An {@code SSLEngine} demands space for the largest record, however small the next one is. */
    private static final int RECORD_HEADROOM_BYTES = 64 << 10;

    private final ByteBuffer received = ByteBuffer.allocate(READ_BYTES);
    private @Nullable ByteBuffer decrypted;

    /** Returns the cleared buffer for bytes from the socket. */
    ByteBuffer received() {
        return received.clear();
    }

    /** Returns the cleared buffer for decrypted bytes. */
    ByteBuffer decrypted() {
        if (decrypted == null) {
            decrypted = ByteBuffer.allocate(READ_BYTES + RECORD_HEADROOM_BYTES);
        }
        return decrypted.clear();
    }
}
