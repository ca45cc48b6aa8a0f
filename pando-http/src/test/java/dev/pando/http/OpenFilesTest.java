package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member with an HTTP server, in a process that may open few files. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class OpenFilesTest {
    private static final int LIMIT = 512;

    /** The child process, which serves until its input ends. */
    static final class Server {
        private Server() {}

        public static void main(String[] args) throws IOException {
            try (Member member = Raft.options()
                            .dataDir(Path.of(args[0]))
                            .segmentBytes(64 << 10)
                            .start(":0");
                    HttpServer http = HttpServer.start(member, ":0")) {
                System.out.println(member.self().address() + " " + http.uri().getPort());
                System.in.readAllBytes();
            }
        }
    }

    @Test
    @Timeout(120)
    void idleConnectionsToBothPortsLeaveDescriptorsForStorage(@TempDir Path directory) throws Exception {
        Path errors = directory.resolve("errors");
        Process server = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n " + LIMIT + " && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Server.class.getName(),
                        directory.resolve("data").toString())
                .redirectError(errors.toFile())
                .start();
        List<Socket> idle = new ArrayList<>();
        try {
            String[] addresses =
                    server.inputReader(StandardCharsets.UTF_8).readLine().split(" ", 2);
            int raftPort = Integer.parseInt(addresses[0].substring(addresses[0].lastIndexOf(':') + 1));
            int httpPort = Integer.parseInt(addresses[1]);
            try (PandoClient client = PandoClient.connect(List.of(addresses[0]), Duration.ofSeconds(60))) {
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

    private static String statusLine(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write("GET /status HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(15), StandardCharsets.US_ASCII);
        }
    }
}
