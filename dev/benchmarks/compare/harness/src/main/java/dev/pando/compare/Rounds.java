package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.HdrHistogram.Histogram;

/**
 * The least that replication is: a thread sends a message to two others, writes and syncs it itself, as they do, and goes on when one of
 * them has answered. No library does more rounds a second on this machine, and none is needed to see how many there are.
 */
final class Rounds {
    /** What 16 entries of 256 bytes come to. */
    private static final int MESSAGE = 5 << 10;

    private static final int BLOCK = 8 << 10;
    private static final int FOLLOWERS = 2;
    private static final int BEFORE = 2_000;
    private static final int ROUNDS = 10_000;

    private final Path dir;

    Rounds(Path dir) {
        this.dir = dir;
    }

    void measure(ObjectNode figures) throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open();
                SyncedFile file = file("leader")) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            SocketChannel[] followers = new SocketChannel[FOLLOWERS];
            for (int i = 0; i < FOLLOWERS; i++) {
                followers[i] = follower(server, i);
            }
            lead(followers, file, figures);
            for (SocketChannel follower : followers) {
                awaitEnd(follower);
            }
        }
    }

    private static void lead(SocketChannel[] followers, SyncedFile file, ObjectNode figures) throws IOException {
        Histogram nanos = new Histogram(3);
        try (Selector answers = Selector.open()) {
            for (SocketChannel follower : followers) {
                follower.register(answers, SelectionKey.OP_READ);
            }
            long answered = 0;
            for (int round = 1; round <= BEFORE + ROUNDS; round++) {
                long began = System.nanoTime();
                for (SocketChannel follower : followers) {
                    send(follower, round);
                }
                file.writeOne(round, BLOCK);
                while (answered < round) {
                    answered = Math.max(answered, latest(answers));
                }
                if (round > BEFORE) {
                    nanos.recordValue(System.nanoTime() - began);
                }
            }
        }
        figures.put("round_p50_us", Latencies.p50(nanos))
                .put("round_p99_us", Latencies.p99(nanos))
                .put("rounds_per_s", Json.round(1e9 / nanos.getMean(), 0));
    }

    /** The slower one has still something to do. */
    private static void awaitEnd(SocketChannel follower) throws IOException {
        ByteBuffer answers = ByteBuffer.allocate(BLOCK);
        follower.configureBlocking(true);
        while (follower.read(answers.clear()) >= 0) {
            // not measured
        }
        follower.close();
    }

    private SyncedFile file(String name) {
        return SyncedFile.filled(dir.resolve("round-" + name), (BEFORE + ROUNDS + 1L) * BLOCK);
    }

    private SocketChannel follower(ServerSocketChannel server, int number) throws IOException {
        SocketChannel leader = SocketChannel.open(server.getLocalAddress());
        leader.setOption(StandardSocketOptions.TCP_NODELAY, true);
        leader.configureBlocking(false);
        Socket socket = server.accept().socket();
        socket.setTcpNoDelay(true);
        SyncedFile file = file("follower-" + number);
        Thread thread = new Thread(() -> follow(socket, file), "follower-" + number);
        thread.setDaemon(true);
        thread.start();
        return leader;
    }

    /** Syncs whatever has come together, and says how far it is. */
    private static void follow(Socket socket, SyncedFile file) {
        byte[] rest = new byte[MESSAGE - Integer.BYTES];
        try (socket;
                file) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            for (int round = 0; round < BEFORE + ROUNDS; ) {
                do {
                    round = in.readInt();
                    in.readFully(rest);
                } while (in.available() >= MESSAGE);
                file.writeOne(round, BLOCK);
                out.writeInt(round);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void send(SocketChannel follower, int round) throws IOException {
        ByteBuffer message = ByteBuffer.allocate(MESSAGE).putInt(0, round);
        while (message.hasRemaining()) {
            follower.write(message);
        }
    }

    /** Waits for answers; the latest round that one of them was to. */
    private static long latest(Selector answers) throws IOException {
        long[] latest = {0};
        answers.select(key -> {
            ByteBuffer answer = ByteBuffer.allocate(Integer.BYTES);
            try {
                while (answer.hasRemaining()) {
                    if (((SocketChannel) key.channel()).read(answer) < 0) {
                        throw new IOException("a follower has ended");
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            latest[0] = Math.max(latest[0], answer.getInt(0));
        });
        return latest[0];
    }
}
