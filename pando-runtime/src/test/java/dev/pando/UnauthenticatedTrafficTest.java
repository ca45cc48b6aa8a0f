package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.Address;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unauthenticated connections use few threads and block no member. */
@Tag("real-clock")
@Tag("extended")
final class UnauthenticatedTrafficTest {
    private static final int IDLE_CONNECTIONS = 500;
    private static final int GARBAGE_BYTES = 32 << 20;
    /** The threads that two members need anyway. A connection in its handshake has no thread. */
    private static final int MAX_THREADS = 40;

    private static final TestAuthority CA = new TestAuthority("authority");

    @TempDir
    private Path dir;

    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger peakRunning = new AtomicInteger();

    private RaftOptions options(boolean hasTls, int number) {
        RaftOptions options = TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("" + number))
                .threadFactory(this::counted);
        return hasTls ? options.tls(CA.member().in(dir, "m" + number, CA)) : options;
    }

    private Thread counted(Runnable task) {
        Thread thread = new Thread(() -> {
            peakRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
            try {
                task.run();
            } finally {
                running.decrementAndGet();
            }
        });
        thread.setDaemon(true);
        return thread;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void membersJoinAndAppendDespiteGarbageAndIdleConnections(boolean hasTls) throws IOException {
        try (Member member = options(hasTls, 0).start("127.0.0.1:0")) {
            UnauthenticatedTraffic traffic = new UnauthenticatedTraffic(
                    Address.parse(member.self().address()).port());
            List<Socket> idle = traffic.openIdleConnections(IDLE_CONNECTIONS);
            CompletableFuture<Void> garbage = CompletableFuture.runAsync(() -> traffic.sendGarbage(GARBAGE_BYTES));
            try (Member second =
                    options(hasTls, 1).join("127.0.0.1:0", List.of(member.self().address()))) {
                while (!garbage.isDone()) {
                    second.log().append(new byte[256]);
                }
                garbage.join();
                assertThat(member.roster().voters()).hasSize(2);
            }
            for (Socket socket : idle) {
                socket.close();
            }
        }
        assertThat(peakRunning.get()).isBetween(1, MAX_THREADS);
    }
}
