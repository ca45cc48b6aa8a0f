package dev.pando.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.BugDetectors;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.core.membership.ClusterId;
import dev.pando.jdbc.PandoDriver;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the session of a JDBC client. The input is the session's requests, after a valid {@code CONNECT} if its first
 * byte is even. No input may make a call throw on the member, keep the session open, or keep the write lock.
 */
@Tag("real-clock")
@Tag("extended")
final class SqlSessionFuzzTest {
    /** The database is replaced after this many inputs, because they may fill it. */
    private static final int MAX_INPUTS = 2_000;

    /** Follows each input. It completes any short field, and is then an unknown operation, which ends the session. */
    private static final int PADDING_BYTES = 4 << 10;

    /** A session that waits for a long field, or runs an endless statement, is closed after this time. */
    private static final int RUN_MS = 500;

    @TempDir
    static Path dir;

    private static String url = "";
    private static @Nullable Transport transport;
    private static @Nullable Link link;
    private static long inputs;

    private static final class Link implements ConnectionHandler {
        final CompletableFuture<dev.pando.transport.Connection> opened = new CompletableFuture<>();
        final BlockingQueue<Packet.Sql> endings = new LinkedBlockingQueue<>();

        @Override
        public void opened(dev.pando.transport.Connection connection, Verdict.Welcome welcome) {
            opened.complete(connection);
        }

        @Override
        public void received(dev.pando.transport.Connection connection, long group, Packet packet) {
            if (packet instanceof Packet.Sql frame && frame.kind() == Packet.Sql.Kind.CLOSE) {
                endings.add(frame);
            }
        }

        @Override
        public void closed(dev.pando.transport.Connection connection, CloseReason reason) {
            opened.completeExceptionally(new AssertionError(reason.detail()));
        }

        void send(long session, Packet.Sql.Kind kind, byte[] bytes) {
            opened.join().send(0, new Packet.Sql(session, kind, 0, bytes));
        }
    }

    private static Link start() throws SQLException {
        close();
        BugDetectors.allowNetworkConnections();
        url = "jdbc:pando:" + dir.resolve("data" + inputs) + "?listen=127.0.0.1:0&found=true&lease=1h";
        Member member = PandoDriver.start(url, Raft.options());
        write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)");
        Link started = new Link();
        transport = new TcpTransport(TcpOptions.defaults());
        transport.connect(member.self().address(), Hello.client(ClusterId.UNKNOWN), started);
        return started;
    }

    @AfterAll
    static void close() {
        if (transport != null) {
            transport.close();
            PandoDriver.stop(url);
        }
    }

    private static void write(String sql) throws SQLException {
        try (Connection db = DriverManager.getConnection(url);
                Statement statement = db.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    @FuzzTest
    void sendRequests(byte[] input) throws IOException, InterruptedException, SQLException {
        Link current = link == null || inputs % MAX_INPUTS == 0 ? start() : link;
        link = current;
        inputs++;
        long session = inputs;
        current.send(session, Packet.Sql.Kind.OPEN, new byte[0]);
        current.send(session, Packet.Sql.Kind.DATA, requestsOf(input));

        Packet.Sql ending = current.endings.poll(RUN_MS, TimeUnit.MILLISECONDS);
        if (ending == null) {
            current.send(session, Packet.Sql.Kind.CLOSE, new byte[0]);
            ending = current.endings.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }

        assertThat(ending).as("the end of the session").isNotNull();
        assertThat(new String(ending.bytes(), UTF_8)).doesNotContain("has failed on the member");
        write("BEGIN IMMEDIATE; COMMIT");
    }

    private static byte[] requestsOf(byte[] input) {
        byte[] connect = {0, 0, 0, 0, 0, 0, 0}; // no options, the mode CREATE and no user
        boolean connects = input.length > 0 && input[0] % 2 == 0;
        int length = Math.clamp(input.length - 1L, 0, Packet.Sql.MAX_BYTES - PADDING_BYTES - connect.length);
        ByteBuffer requests = ByteBuffer.allocate((connects ? connect.length : 0) + length + PADDING_BYTES);
        if (connects) {
            requests.put(connect);
        }
        requests.put(input, Math.min(1, input.length), length);
        Arrays.fill(requests.array(), requests.position(), requests.limit(), (byte) 0xff);
        return requests.array();
    }
}
