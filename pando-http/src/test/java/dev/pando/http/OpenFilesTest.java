package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member with an HTTP server, in a process that may open few files. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Tag("real-clock")
final class OpenFilesTest {
    private static final int LIMIT = 512;

    /** The child process, which serves until its input ends. */
    static final class Server {
        private Server() {}

        public static void main(String[] args) throws IOException {
            boolean hasRecipes = Boolean.parseBoolean(args[1]);
            RaftOptions options = hasRecipes ? RecipeServer.register(Raft.options()) : Raft.options();
            try (Member member = options.dataDir(Path.of(args[0]))
                            .segmentBytes(64 << 10)
                            .start(":0");
                    HttpServer http = (hasRecipes ? RecipeServer.OPTIONS : HttpServer.options()).start(member, ":0")) {
                System.out.println(member.self().address() + " " + http.uri().getPort());
                System.in.readAllBytes();
            }
        }
    }

    @Test
    void idleConnectionsToBothPortsLeaveDescriptorsForStorage(@TempDir Path directory) throws Exception {
        Path errors = directory.resolve("errors");
        Process server = start(directory, false);
        List<Socket> idle = new ArrayList<>();
        try {
            String[] addresses =
                    server.inputReader(StandardCharsets.UTF_8).readLine().split(" ", 2);
            int raftPort = Integer.parseInt(addresses[0].substring(addresses[0].lastIndexOf(':') + 1));
            int httpPort = Integer.parseInt(addresses[1]);
            try (PandoClient client = PandoClient.connect(List.of(addresses[0]), RealClock.TIMEOUT)) {
                for (int i = 0; i < LIMIT; i++) {
                    idle.add(new Socket(InetAddress.getLoopbackAddress(), httpPort));
                    idle.add(new Socket(InetAddress.getLoopbackAddress(), raftPort));
                }
                assertThat(statusLine(httpPort)).isEqualTo("HTTP/1.1 200 OK"); // accepted after all the others
                assertThat(Path.of("/proc/" + server.pid() + "/fd").toFile().list())
                        .hasSizeLessThan(LIMIT - 128);
                for (int i = 0; i < 10; i++) { // each needs a new segment
                    client.append(new byte[50_000]);
                }
            }
            assertThat(Files.readString(errors)).doesNotContain("Too many open files");
        } finally {
            server.destroyForcibly().waitFor();
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void waitersLeaveDescriptorsForOtherRequests(@TempDir Path directory) throws Exception {
        Process server = start(directory, true);
        List<Socket> waiters = new ArrayList<>();
        try {
            String[] addresses =
                    server.inputReader(StandardCharsets.UTF_8).readLine().split(" ", 2);
            int httpPort = Integer.parseInt(addresses[1]);
            try (PandoClient client = PandoClient.connect(addresses[0])) {
                ReplicatedLock locks = ReplicatedLock.of(client, "locks");
                locks.tryLock("l", "ann", Duration.ofHours(1));
                String rejection;
                do {
                    Socket waiter = new Socket(InetAddress.getLoopbackAddress(), httpPort);
                    waiters.add(waiter);
                    rejection = joinLine(waiter, locks, waiters.size());
                } while (rejection == null);

                assertThat(statusLine(httpPort)).isEqualTo("HTTP/1.1 200 OK");
                assertThat(rejection).contains("/problems/overloaded", "ulimit -n");
                assertThat(waiters).hasSizeGreaterThan(LIMIT / 8);
            }
        } finally {
            server.destroyForcibly().waitFor();
            for (Socket socket : waiters) {
                socket.close();
            }
        }
    }

    /** Returns null once the request waits at the given position, and otherwise the server's response. */
    private static String joinLine(Socket waiter, ReplicatedLock locks, int position) throws IOException {
        RecipeServer.send(waiter, "/locks/l/acquire", "{\"owner\": \"b\", \"leaseMs\": 600000, \"waitMs\": 600000}");
        waiter.setSoTimeout(1);
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        while (locks.list("l", null, 1).get(0).waiting() < position) {
            try {
                waiter.getInputStream().transferTo(response);
                return response.toString(StandardCharsets.UTF_8);
            } catch (SocketTimeoutException e) {
                // The request is neither in line nor rejected yet.
            } catch (SocketException e) {
                return e.toString();
            }
        }
        return null;
    }

    private static Process start(Path directory, boolean hasRecipes) throws IOException {
        return new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n " + LIMIT + " && exec \"$@\"",
                        "sh",
                        ChildJvm.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ChildJvm.CLASS_PATH,
                        Server.class.getName(),
                        directory.resolve("data").toString(),
                        Boolean.toString(hasRecipes))
                .redirectError(directory.resolve("errors").toFile())
                .start();
    }

    private static String statusLine(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(RealClock.TIMEOUT_MS);
            socket.getOutputStream()
                    .write("GET /status HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(15), StandardCharsets.US_ASCII);
        }
    }
}
