package dev.pando;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A loopback TCP relay that passes at most 670 KiB/s in each direction of each connection. */
public final class SlowRelay implements AutoCloseable {
    private static final int CHUNK_BYTES = 8 << 10;
    private static final long NANOS_PER_CHUNK = TimeUnit.MILLISECONDS.toNanos(12);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Integer> target = new CompletableFuture<>();
    private final ServerSocket server;

    public SlowRelay() throws IOException {
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        server = new ServerSocket(0, 8, loopback);
        Future<?> unused = threads.submit(() -> {
            while (true) {
                Socket near = server.accept();
                Socket far = new Socket(loopback, target.get());
                throttle(near, far);
                throttle(far, near);
            }
        });
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Connections wait until the target is known. */
    public void forwardTo(int port) {
        target.complete(port);
    }

    private void throttle(Socket from, Socket to) {
        Future<?> unused = threads.submit(() -> {
            try (to) {
                to.setTcpNoDelay(true);
                byte[] chunk = new byte[CHUNK_BYTES];
                for (int count; (count = from.getInputStream().read(chunk)) > 0; ) {
                    to.getOutputStream().write(chunk, 0, count);
                    LockSupport.parkNanos(NANOS_PER_CHUNK * count / CHUNK_BYTES);
                }
            }
            return null;
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }
}
