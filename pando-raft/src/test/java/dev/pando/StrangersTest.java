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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link StrangersTiming} measures, in small: strangers cost little, and keep nobody out. */
@Timeout(120)
final class StrangersTest {
    private static final int SILENT = 500;
    private static final int GARBAGE_BYTES = 32 << 20;
    /** What a cluster of two has anyway: connections in the handshake have no threads. */
    private static final int MOST_THREADS = 40;

    private static final TestAuthority AUTHORITY = new TestAuthority("authority");

    @TempDir
    private Path dir;

    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger mostRunning = new AtomicInteger();

    private RaftOptions options(boolean hasTls, int number) {
        RaftOptions options = Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("" + number))
                .threadFactory(this::counted);
        return hasTls ? options.tls(AUTHORITY.member().in(dir, "m" + number, AUTHORITY)) : options;
    }

    private Thread counted(Runnable task) {
        Thread thread = new Thread(() -> {
            mostRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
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
    void membersJoinAndAppendWhileStrangersSayGarbageOrNothing(boolean hasTls) throws IOException {
        try (Member member = options(hasTls, 0).start("127.0.0.1:0")) {
            Strangers strangers =
                    new Strangers(Address.parse(member.self().address()).port());
            List<Socket> silent = strangers.sayNothing(SILENT);
            CompletableFuture<Void> garbage = CompletableFuture.runAsync(() -> strangers.sayGarbage(GARBAGE_BYTES));
            try (Member second =
                    options(hasTls, 1).join("127.0.0.1:0", List.of(member.self().address()))) {
                while (!garbage.isDone()) {
                    second.log().append(new byte[256]);
                }
                garbage.join();
                assertThat(member.roster().voters()).hasSize(2);
            }
            for (Socket socket : silent) {
                socket.close();
            }
        }
        assertThat(mostRunning.get()).isBetween(1, MOST_THREADS);
    }
}
