package dev.pando.bench.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Forwards S3 requests to a loopback port, and records them. Each connection has two threads. Thread-safe. */
final class CountingProxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(10);

    private final ServerSocket server = new ServerSocket(0, 0, LOOPBACK);
    private final int targetPort;
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final AtomicLong responseBytes = new AtomicLong();

    private interface Task {
        void run() throws IOException;
    }

    CountingProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        start(this::accept);
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** Returns the requests since the last call. */
    List<Request> takeRequests() {
        List<Request> taken = new ArrayList<>();
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            taken.add(request);
        }
        return taken;
    }

    /** Returns the bytes of the responses since the last call, with their headers. */
    long takeResponseBytes() {
        return responseBytes.getAndSet(0);
    }

    /** Waits until the requests that are not taken yet include the upload of an object whose path has this text. */
    void awaitUpload(String text) throws InterruptedException, IOException {
        long startNanos = System.nanoTime();
        while (requests.stream()
                .noneMatch(
                        request -> request.completesUpload() && request.target().contains(text))) {
            if (System.nanoTime() - startNanos > UPLOAD_TIMEOUT.toNanos()) {
                throw new IOException(
                        "No object with '" + text + "' in its path was uploaded in " + UPLOAD_TIMEOUT + ".");
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = server.accept();
            start(() -> forwardRequests(client));
        }
    }

    private void forwardRequests(Socket client) throws IOException {
        try (client;
                Socket target = new Socket(LOOPBACK, targetPort)) {
            client.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            start(() -> forwardResponses(target, client));
            RequestCopier copier = new RequestCopier(client.getInputStream(), target.getOutputStream());
            while (true) {
                requests.add(copier.copyNext());
            }
        }
    }

    private void forwardResponses(Socket target, Socket client) throws IOException {
        try (client) {
            InputStream in = target.getInputStream();
            OutputStream out = client.getOutputStream();
            byte[] buffer = new byte[1 << 16];
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                responseBytes.addAndGet(count);
                out.write(buffer, 0, count);
            }
        }
    }

    private static void start(Task task) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                task.run();
            } catch (IOException _) {
                // A task ends when its socket closes.
            }
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
