package dev.pando.bench.sql;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Forwards TCP connections to a loopback port, and delays the data of each direction without limiting its rate. An I/O
 * error ends only the connection that has it.
 */
final class DelayingProxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket server;
    private final int targetPort;
    private final long delayNanos;

    DelayingProxy(String target, Duration delay) throws IOException {
        this.server = new ServerSocket(0, 0, LOOPBACK);
        this.targetPort = Integer.parseInt(target.substring(target.indexOf(':') + 1));
        this.delayNanos = delay.toNanos();
        start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private boolean accept() throws IOException {
        while (true) {
            Socket caller = server.accept();
            start(() -> connect(caller));
        }
    }

    private boolean connect(Socket caller) throws IOException {
        try (caller;
                Socket target = new Socket(LOOPBACK, targetPort)) {
            start(() -> forward(target, caller));
            return forward(caller, target);
        }
    }

    private boolean forward(Socket from, Socket to) throws IOException {
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor(DelayingProxy::newDaemon);
        byte[] buffer = new byte[1 << 16];
        try (to) {
            to.setTcpNoDelay(true);
            for (int count = from.getInputStream().read(buffer);
                    count > 0;
                    count = from.getInputStream().read(buffer)) {
                byte[] data = Arrays.copyOf(buffer, count);
                var unused = writer.schedule(() -> write(to, data), delayNanos, TimeUnit.NANOSECONDS);
            }
            return true;
        } finally {
            writer.shutdownNow();
        }
    }

    private static boolean write(Socket to, byte[] data) throws IOException {
        to.getOutputStream().write(data);
        return true;
    }

    private static void start(Callable<Boolean> task) {
        newDaemon(new FutureTask<>(task)).start();
    }

    private static Thread newDaemon(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
