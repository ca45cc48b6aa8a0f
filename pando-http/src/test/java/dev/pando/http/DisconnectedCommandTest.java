package dev.pando.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks what becomes of a command whose HTTP client disconnects. The clients close only their sending side, so they
 * can still read the response. The server cannot tell that from a disconnect.
 */
@Tag("extended")
@Tag("real-clock")
final class DisconnectedCommandTest {
    /** How many commands wait behind the first one, and keep their callers. */
    private static final int OTHER_COMMANDS = 10;

    private static final Service SERVICE = Service.named("app").command("work", Work.class);

    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final List<String> runs = new CopyOnWriteArrayList<>();

    record Work(String name) implements Command<String> {}

    private static Socket sendAndLeave(HttpServer server, String name) throws IOException {
        String body = "{\"name\": \"" + name + "\"}";
        Socket socket = new Socket(server.uri().getHost(), server.uri().getPort());
        socket.setSoTimeout(RealClock.TIMEOUT_MS);
        socket.getOutputStream()
                .write(("POST /services/app/commands/work HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                                + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n"
                                + body)
                        .getBytes(UTF_8));
        socket.shutdownOutput();
        return socket;
    }

    private static String responseOf(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    private Member start(Path dir) {
        return SERVICE.transactional(Tables.onHeap(Table.of("unused", String.class, String.class)))
                .handlerTimeout(RealClock.TIMEOUT)
                .onCommand(Work.class, (tx, work) -> {
                    runs.add(work.name());
                    started.complete(true);
                    released.join();
                    return work.name();
                })
                .register(Raft.options().dataDir(dir).segmentBytes(1 << 20))
                .start("127.0.0.1:0");
    }

    @Test
    void waitingCommandIsNotRunAndAStartedOneKeepsItsResponse(@TempDir Path dir) throws IOException {
        try (Member member = start(dir);
                HttpServer server = HttpServer.start(member, "127.0.0.1:0", SERVICE);
                Socket first = sendAndLeave(server, "first")) {
            started.join();
            List<CompletableFuture<String>> others = Stream.generate(
                            () -> SERVICE.of(member).submitAsync(new Work("other")))
                    .limit(OTHER_COMMANDS)
                    .toList();

            CompletableFuture<Client.Response> timedOut = CompletableFuture.supplyAsync(() ->
                    new Client(server).postJson("/services/app/commands/work?timeoutMs=1", "{\"name\": \"second\"}"));

            try (Socket second = sendAndLeave(server, "second")) {
                assertThat(responseOf(second)).contains("HTTP/1.1 503", "stopped waiting");
            } finally {
                released.complete(true);
            }

            assertThat(responseOf(first)).contains("HTTP/1.1 200", "\"first\"");
            assertThat(timedOut.join().status()).isEqualTo(503);
            others.forEach(CompletableFuture::join);
            assertThat(runs).hasSize(1 + OTHER_COMMANDS).doesNotContain("second"); // "first" and the others
        }
    }
}
