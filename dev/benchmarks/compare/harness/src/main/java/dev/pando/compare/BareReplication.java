package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.HdrHistogram.Histogram;

/**
 * Replication without a library, as the limit for a closed loop. The leader sends batches of bare payload bytes to two
 * followers over loopback TCP, all three write and sync them, and a batch completes when two have done so. There are
 * no headers, checksums, futures or state machines.
 *
 * <p>With one batch in flight, the leader's thread writes its own copy, which needs the fewest hand-offs. With more, a
 * separate thread does, so that the network and the disk overlap.
 */
final class BareReplication {
    /** The share of a run that is not measured. */
    private static final double SETTLING = 0.2;

    private final List<SyncedFile> files;
    private final int batchEntries;
    private final int batchBytes;
    private final int batches;
    private final List<Replica> replicas = new ArrayList<>();

    /** The number of batches that each member has synced; index 0 is the leader. */
    private final long[] synced;

    /**
     * A writer thread, as the leader sees it.
     *
     * @param message what the leader sends for each batch: the payloads, or one byte to its own writer
     * @param acks delivers one byte for each synced batch
     */
    private record Replica(SocketChannel data, ByteBuffer message, SocketChannel acks, Future<?> writer) {}

    /**
     * @param files one for each member
     * @param batches how many equal batches the entries in flight are split into
     */
    BareReplication(List<SyncedFile> files, Setting setting, int batches) {
        this.files = files;
        this.batches = batches;
        this.batchEntries = setting.inFlight() / batches;
        this.batchBytes = batchEntries * setting.payload();
        this.synced = new long[files.size()];
    }

    /** Runs once, and returns the throughput in entries per second and the latency of a batch. */
    ObjectNode measure(double seconds) throws IOException, InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ServerSocketChannel server = ServerSocketChannel.open();
                Selector selector = Selector.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            for (int member = batches == 1 ? 1 : 0; member < files.size(); member++) {
                Replica replica = start(member, server, threads);
                replica.acks().configureBlocking(false).register(selector, SelectionKey.OP_READ, member);
                replicas.add(replica);
            }
            ObjectNode figures = lead(selector, seconds);
            for (Replica replica : replicas) {
                replica.data().close();
                replica.writer().get();
                replica.acks().close();
            }
            return figures;
        } finally {
            threads.shutdownNow();
        }
    }

    private Replica start(int member, ServerSocketChannel server, ExecutorService threads) throws IOException {
        SocketChannel data = SocketChannel.open(server.getLocalAddress());
        SocketChannel incoming = server.accept();
        SocketChannel acks = SocketChannel.open(server.getLocalAddress());
        SocketChannel outgoing = server.accept();
        data.setOption(StandardSocketOptions.TCP_NODELAY, true);
        outgoing.setOption(StandardSocketOptions.TCP_NODELAY, true);
        int messageBytes = member == 0 ? 1 : batchBytes;
        Future<?> writer = threads.submit(() -> {
            try (incoming;
                    outgoing) {
                write(incoming, messageBytes, files.get(member), outgoing);
            }
            return null;
        });
        return new Replica(data, ByteBuffer.allocateDirect(messageBytes), acks, writer);
    }

    private ObjectNode lead(Selector selector, double seconds) throws IOException {
        Histogram latencies = new Histogram(3);
        ByteBuffer acks = ByteBuffer.allocateDirect(SyncedFile.BLOCK);
        long[] sentAt = new long[batches];
        ThreadTimes threads = new ThreadTimes();
        long sent = 0;
        long committed = 0;
        long now = System.nanoTime();
        long settled = now + (long) (seconds * SETTLING * 1e9);
        long began = now;
        while (now - began < seconds * (1 - SETTLING) * 1e9 || latencies.getTotalCount() == 0) {
            for (; sent - committed < batches; sent++) {
                sentAt[(int) (sent % batches)] = System.nanoTime();
                send();
            }
            while (majority() == committed) {
                receive(selector, acks);
            }
            now = System.nanoTime();
            for (long majority = majority(); committed < majority; committed++) {
                latencies.recordValue(now - sentAt[(int) (committed % batches)]);
            }
            if (began - settled < 0) {
                latencies.reset();
                began = now;
            }
        }
        ObjectNode figures = Json.object();
        threads.into(figures, committed * batchEntries);
        return figures.put("batches", batches)
                .put("throughput", Json.round(latencies.getTotalCount() * batchEntries * 1e9 / (now - began), 1))
                .put("p50_us", Latencies.p50(latencies))
                .put("p99_us", Latencies.p99(latencies));
    }

    private void send() throws IOException {
        for (Replica replica : replicas) {
            replica.data().write(replica.message().clear());
        }
        if (batches == 1) {
            files.get(0).append(batchBytes);
            synced[0]++;
        }
    }

    private void receive(Selector selector, ByteBuffer acks) throws IOException {
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
            int count = ((SocketChannel) key.channel()).read(acks.clear());
            if (count < 0) {
                throw new IOException(
                        "The writer of member " + key.attachment() + " failed. Check the free disk space.");
            }
            synced[(Integer) key.attachment()] += count;
        }
        selector.selectedKeys().clear();
    }

    private long majority() {
        long[] sorted = synced.clone();
        Arrays.sort(sorted);
        return sorted[(sorted.length - 1) / 2];
    }

    /** Syncs all batches that have arrived with one write, until the leader closes the connection. */
    private void write(SocketChannel data, int messageBytes, SyncedFile file, SocketChannel acks) throws IOException {
        int maxBatches = Math.min(SyncedFile.MAX_WRITE / batchBytes, SyncedFile.BLOCK);
        ByteBuffer ack = ByteBuffer.allocateDirect(maxBatches);
        while (true) {
            ByteBuffer received = file.buffer(maxBatches * messageBytes);
            do {
                if (data.read(received) < 0) {
                    return;
                }
                // Completes a partial batch, but does not wait for another.
                received.limit((received.position() + messageBytes - 1) / messageBytes * messageBytes);
            } while (received.hasRemaining());
            int count = received.position() / messageBytes;
            file.append(count * batchBytes);
            acks.write(ack.clear().limit(count));
        }
    }
}
