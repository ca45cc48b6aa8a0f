package dev.pando.internal.loop;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;

/**
 * The connection of a probe, which contacts an address once and waits a limited time. A response, a failure and the
 * timeout may each try to finish the probe, and only the first counts. Runs on the given event loop.
 */
public final class ProbeConnection {
    private final EventLoop.Timer timeout;
    private final Connection connection;
    private boolean isFinished;

    /**
     * Starts the timeout and connects.
     *
     * @param handler called by the transport's threads, so it must move to the loop before it calls this object
     * @param onTimeout reports the result if the timeout finishes the probe
     */
    public ProbeConnection(
            EventLoop loop,
            Transport transport,
            String address,
            Hello hello,
            ConnectionHandler handler,
            long timeoutNanos,
            Runnable onTimeout) {
        this.timeout = loop.schedule(timeoutNanos, () -> finish(onTimeout));
        this.connection = transport.connect(address, hello, handler);
    }

    /** Closes the connection and then reports the result. Does nothing if the probe has already finished. */
    public void finish(Runnable report) {
        if (!isFinished) {
            cancel();
            report.run();
        }
    }

    /** Finishes the probe without a result. */
    public void cancel() {
        isFinished = true;
        timeout.cancel();
        connection.close();
    }
}
