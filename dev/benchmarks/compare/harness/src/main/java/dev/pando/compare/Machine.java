package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.HdrHistogram.Histogram;

/** Measures what the host can do without any Raft library. */
final class Machine implements AutoCloseable {
    private static final long FILE_BYTES = 64 << 20;
    private static final int MESSAGE = 256;

    /** The ways to split the entries in flight into batches. The fastest one is the limit. */
    private static final List<Integer> BATCHES = List.of(1, 2, 4);

    /** The write sizes with which bandwidth is measured. The fastest one counts. */
    private static final List<Integer> LARGE_WRITES = List.of(256 << 10, 1 << 20, SyncedFile.MAX_WRITE);

    private final List<SyncedFile> files = new ArrayList<>();
    private final double seconds;

    /** @param seconds the duration of each trial */
    Machine(Path dir, double seconds) throws IOException {
        this.seconds = seconds;
        for (int i = 0; i < Setting.MEMBERS; i++) {
            files.add(new SyncedFile(dir.resolve("log-" + i), FILE_BYTES));
        }
    }

    /** Describes the host, and measures an fsync, a loopback round trip and the disk's synced bandwidth. */
    ObjectNode basics() throws IOException, InterruptedException, ExecutionException {
        ObjectNode figures = Json.object();
        describe(figures);
        roundTrip(figures);
        Histogram syncs = sync(files.get(0), SyncedFile.BLOCK);
        double bandwidth = 0;
        for (int bytes : LARGE_WRITES) {
            bandwidth = Math.max(bandwidth, bandwidth(bytes));
        }
        return figures.put("direct_io", files.get(0).isDirect())
                .put("sync_p50_us", Latencies.p50(syncs))
                .put("sync_p99_us", Latencies.p99(syncs))
                .put("synced_mb_per_s", Json.round(bandwidth / 1e6, 1));
    }

    /** Measures the fastest {@link BareReplication} of a setting. */
    ObjectNode limit(Setting setting) throws IOException, InterruptedException, ExecutionException {
        List<ObjectNode> trials = new ArrayList<>();
        for (int batches : BATCHES) {
            if (setting.inFlight() % batches == 0) {
                trials.add(new BareReplication(files, setting, batches).measure(seconds));
            }
        }
        return Json.object()
                .put("members", files.size())
                .put("payload", setting.payload())
                .put("inflight", setting.inFlight())
                .setAll(trials.stream()
                        .max(Comparator.comparingDouble(
                                trial -> trial.path("throughput").asDouble()))
                        .orElseThrow());
    }

    private static void describe(ObjectNode figures) throws IOException {
        String model = Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).trim())
                .findFirst()
                .orElse("?");
        figures.put("cpus", Runtime.getRuntime().availableProcessors())
                .put("cpu", model)
                .put("java", System.getProperty("java.vm.name") + ' ' + System.getProperty("java.vm.version"))
                .put("os", System.getProperty("os.name") + ' ' + System.getProperty("os.version"));
    }

    /** Writes and syncs repeatedly for one trial, and returns the latencies. */
    private Histogram sync(SyncedFile file, int bytes) throws IOException {
        Histogram nanos = new Histogram(3);
        long end = System.nanoTime() + (long) (seconds * 1e9);
        do {
            long began = System.nanoTime();
            file.append(bytes);
            nanos.recordValue(System.nanoTime() - began);
        } while (System.nanoTime() - end < 0);
        return nanos;
    }

    /** Returns the total bytes per second of one writer for each member, all running at once. */
    private double bandwidth(int bytes) throws InterruptedException, ExecutionException {
        List<Callable<Histogram>> writers = new ArrayList<>();
        files.forEach(file -> writers.add(() -> sync(file, bytes)));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            long began = System.nanoTime();
            long writes = 0;
            for (Future<Histogram> writer : threads.invokeAll(writers)) {
                writes += writer.get().getTotalCount();
            }
            return (double) writes * bytes * 1e9 / (System.nanoTime() - began);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Echoes 256 bytes between two threads with blocking loopback sockets. */
    private void roundTrip(ObjectNode figures) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread echo = new Thread(() -> echo(server));
            echo.setDaemon(true);
            echo.start();
            try (Socket socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
                socket.setTcpNoDelay(true);
                byte[] message = new byte[MESSAGE];
                DataInputStream in = new DataInputStream(socket.getInputStream());
                OutputStream out = socket.getOutputStream();
                Histogram nanos = new Histogram(3);
                long end = System.nanoTime() + (long) (seconds * 1e9);
                do {
                    long began = System.nanoTime();
                    out.write(message);
                    in.readFully(message);
                    nanos.recordValue(System.nanoTime() - began);
                } while (System.nanoTime() - end < 0);
                figures.put("round_trip_p50_us", Latencies.p50(nanos)).put("round_trip_p99_us", Latencies.p99(nanos));
            }
        }
    }

    private static void echo(ServerSocket server) {
        try (Socket socket = server.accept()) {
            socket.setTcpNoDelay(true);
            byte[] message = new byte[MESSAGE];
            while (socket.getInputStream().readNBytes(message, 0, MESSAGE) == MESSAGE) {
                socket.getOutputStream().write(message);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        for (SyncedFile file : files) {
            file.close();
        }
    }
}
