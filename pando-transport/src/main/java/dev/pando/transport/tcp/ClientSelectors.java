package dev.pando.transport.tcp;

import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.codec.FrameBound;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The few selector threads that serve one listener's clients, and the memory that they share. Used by the listener's
 * thread.
 */
final class ClientSelectors {
    /** One thread for every two CPUs, and at most four. */
    static final int THREADS = Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

    private final TcpOptions options;
    private final List<SelectorLoop> loops = new ArrayList<>();
    private final FrameMemory memory;
    private final SendMemory sendMemory;
    private final WriteBuffer.Pool buffers = new WriteBuffer.Pool();
    private int next;

    ClientSelectors(TransportContext context, int port) throws IOException {
        this.options = context.options();
        this.memory = new FrameMemory(FrameMemory.limitFor(FrameBound.open(options.maxEntryBytes())));
        long heapBytes = Runtime.getRuntime().maxMemory();
        this.sendMemory =
                new SendMemory(SendMemory.limitFor(options.sendQueueBytes(), heapBytes), context.rateLimitedLog());
        try {
            while (loops.size() < THREADS) {
                loops.add(SelectorLoop.start(context.threads(), "pando-clients " + port + "-" + loops.size()));
            }
        } catch (IOException | RuntimeException | Error e) {
            loops.forEach(SelectorLoop::release);
            throw e;
        }
    }

    FrameMemory memory() {
        return memory;
    }

    SendMemory sendMemory() {
        return sendMemory;
    }

    /**
     * Serves a client that has completed the handshake.
     *
     * @param early the plaintext that arrived together with the handshake
     * @param onEnded run once when the connection has ended
     */
    void serve(
            TcpConnection connection,
            NonBlockingSocket socket,
            byte[] early,
            Supplier<ConnectionHandler> accept,
            Runnable onEnded) {
        SelectorLoop loop = loops.get(next);
        next = (next + 1) % loops.size();
        SelectorDriver driver = new SelectorDriver(connection, socket, loop, memory, buffers, options, () -> {
            sendMemory.unregister(connection);
            onEnded.run();
            loop.release();
        });
        sendMemory.register(connection);
        loop.retain();
        loop.execute(() -> driver.start(accept, early));
    }

    /** Lets each thread end once its connections have ended. */
    void release() {
        loops.forEach(SelectorLoop::release);
    }
}
