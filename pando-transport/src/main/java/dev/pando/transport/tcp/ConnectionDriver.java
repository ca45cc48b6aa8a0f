package dev.pando.transport.tcp;

import java.io.IOException;

/** Performs the I/O of an open {@link TcpConnection}. Any thread may call every method, and none blocks. */
interface ConnectionDriver extends AutoCloseable {
    /** Sends the queued packets, on the calling thread if that does not block. */
    void flush() throws IOException;

    /** Sends a keepalive, unless something is queued anyway. */
    void sendKeepalive() throws IOException;

    /** Returns how long this side has been ready to read without receiving anything. */
    long silentNanos();

    /** Returns how long a write has been blocked because the peer is not reading. */
    long blockedNanos();

    /**
     * Retries a blocked write. The system reports a full socket as writable only once about a third of its buffer is
     * free, which takes long on a slow link, but it accepts data much earlier.
     */
    void retryWrite();

    /** Returns how long nothing has been sent. */
    long idleNanos();

    /** Called once the connection is closing gracefully and its queue accepts no more packets. */
    default void onClosing() {}

    /** Releases the driver's resources after the socket was closed. Idempotent. */
    @Override
    void close() throws IOException;
}
