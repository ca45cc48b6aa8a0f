package dev.pando.bench.timing;

import dev.pando.Member;
import dev.pando.Vitals;
import dev.pando.http.HttpServer;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;

/**
 * Compares the throughput of 256-byte appends over HTTP and through the Java API, on one cluster in this process. The
 * arguments are a data directory and the number of rounds.
 */
final class HttpTiming {
    private static final int PAYLOAD_BYTES = 256;
    private static final int CALLERS = 16;
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long NANOS = TimeUnit.SECONDS.toNanos(5);

    private HttpTiming() {}

    public static void main(String[] args) {
        Members starter = new Members(Path.of(args[0]));
        List<Member> members = starter.growToThree(starter.bootstrap());
        try (HttpServer server = HttpServer.start(members.get(0), ":0")) {
            int port = server.uri().getPort();
            for (int round = 0; round < Integer.parseInt(args[1]); round++) {
                for (int batch : new int[] {100, 1}) {
                    for (int callers : batch == 1 ? new int[] {1, CALLERS} : new int[] {CALLERS}) {
                        compare(members.get(0), port, batch, callers);
                    }
                }
            }
        }
        Collections.reverse(members);
        members.forEach(Member::close);
        System.exit(0);
    }

    private static void compare(Member leader, int port, int batch, int callers) {
        List<byte[]> payloads =
                Collections.nCopies(batch, "x".repeat(PAYLOAD_BYTES).getBytes(StandardCharsets.US_ASCII));
        double embedded = measure(callers, batch, caller -> () -> leader.log().appendAll(payloads));
        Vitals.Latency before = leader.status().vitals().writes().sync();
        double http = measure(callers, batch, caller -> new Poster(port, batch));
        Vitals.Latency after = leader.status().vitals().writes().sync();
        double syncMicros = (double) (after.totalMicros() - before.totalMicros()) / (after.count() - before.count());
        System.out.printf(
                "batches of %3d, %2d callers: embedded %,9.0f/s, HTTP %,9.0f/s, ratio %.2f; a request takes %,.0f µs, a sync %,.0f µs%n",
                batch, callers, embedded, http, http / embedded, callers * batch * 1e6 / http, syncMicros);
    }

    /** Returns the throughput in payloads per second. */
    private static double measure(int callers, int batch, IntFunction<Runnable> work) {
        ExecutorService threads = Executors.newFixedThreadPool(callers);
        LongAdder done = new LongAdder();
        long begin = System.nanoTime() + WARM_UP_NANOS;
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            Runnable each = work.apply(i);
            all.add(CompletableFuture.runAsync(
                    () -> {
                        for (long now = System.nanoTime(); now - begin < NANOS; now = System.nanoTime()) {
                            each.run();
                            if (now - begin >= 0) {
                                done.add(batch);
                            }
                        }
                    },
                    threads));
        }
        threads.shutdown();
        all.forEach(CompletableFuture::join);
        return done.sum() / (NANOS / 1e9);
    }

    /** A minimal HTTP client with negligible overhead. */
    private static final class Poster implements Runnable {
        private final byte[] request;
        private final OutputStream out;
        private final InputStream in;

        private Poster(int port, int batch) {
            String line = "{\"payload\":\"" + "x".repeat(PAYLOAD_BYTES) + "\"}\n";
            String body = line.repeat(batch);
            this.request = ("POST /log HTTP/1.1\r\nHost: localhost\r\nContent-Type: "
                            + (batch == 1 ? "application/json" : "application/x-ndjson") + "\r\nContent-Length: "
                            + body.length() + "\r\n\r\n" + body)
                    .getBytes(StandardCharsets.US_ASCII);
            try {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                socket.setTcpNoDelay(true);
                this.out = socket.getOutputStream();
                this.in = new BufferedInputStream(socket.getInputStream());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void run() {
            try {
                out.write(request);
                int length = 0;
                String status = line();
                for (String header = line(); !header.isEmpty(); header = line()) {
                    if (header.startsWith("Content-Length: ")) {
                        length = Integer.parseInt(header.substring(16));
                    }
                }
                byte[] body = in.readNBytes(length);
                if (body.length < length) {
                    throw new EOFException("The response ended after " + body.length + " of " + length + " bytes.");
                }
                if (!status.contains("200")) {
                    throw new IllegalStateException(status + " " + new String(body, StandardCharsets.UTF_8));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int c = in.read(); c != '\n'; c = in.read()) {
                if (c < 0) {
                    throw new EOFException("The server closed the connection before the end of the response headers.");
                }
                line.append((char) c);
            }
            return line.substring(0, line.length() - 1);
        }
    }
}
