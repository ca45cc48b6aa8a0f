package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Invalid arguments fail with a one-line error. Neither they nor malformed traffic harm a running member. */
@SuppressWarnings("AddressSelection") // loopback has one address
@Tag("slow")
@Tag("real-clock")
final class BadInputTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private static Path seedData;

    @SuppressWarnings("NullAway.Init")
    private static MemberInProcess seed;

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @BeforeAll
    static void startSeed() throws Exception {
        seed = MemberInProcess.run("start", seedData);
    }

    @AfterAll
    static void stopSeed() {
        seed.close();
    }

    @AfterEach
    void theMemberStillWorks() {
        String line = "still here after " + folder.getFileName() + "\n";
        assertThat(cli.in(line.getBytes(UTF_8)).run("append", "--via", seed.address()))
                .as(cli.err())
                .isZero();
        assertThat(cli.run("tail", "--via", seed.address(), "-n", "1")).isZero();
        assertThat(cli.out()).isEqualTo(line);
    }

    @Test
    void startFailsIfThePortIsInUse() {
        assertThat(start("other", seed.address())).isEqualTo(1);
        assertErrorLine(seed.address());
    }

    @Test
    void startFailsIfTheDataDirectoryIsInUse() {
        assertThat(start(seedData.toString(), "127.0.0.1:0")).isEqualTo(1);
        assertErrorLine(seedData.toString());
    }

    @Test
    void startFailsIfTheDataDirectoryIsAFile() throws IOException {
        Files.writeString(folder.resolve("file"), "not a directory");

        assertThat(start("file", "127.0.0.1:0")).isEqualTo(1);
        assertErrorLine(folder.resolve("file").toString());
    }

    @Test
    void startFailsIfTheDataFilesAreCorrupt() throws IOException {
        Path data = Files.createDirectories(folder.resolve("damaged"));
        try (var files = Files.walk(seedData)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = data.resolve(seedData.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.write(copy, "x".repeat(4096).getBytes(UTF_8));
            }
        }

        assertThat(start("damaged", "127.0.0.1:0")).isNotZero();
        assertErrorLine("damaged");
    }

    @Test
    void resumeFailsWithoutData() {
        assertThat(cli.run(
                        "resume",
                        "--listen",
                        "127.0.0.1:0",
                        "--data",
                        folder.resolve("none").toString()))
                .isEqualTo(1);
        assertErrorLine(folder.resolve("none").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:0", "[::]:0"})
    void publicAddressWithoutTlsRequiresTheInsecureFlag(String address) {
        assertThat(start("public", address)).isEqualTo(1);
        assertErrorLine("insecure");
    }

    @Test
    void incompleteOrConflictingTlsFlagsAndMissingFilesAreRejected() {
        String none = folder.resolve("none.pem").toString();
        assertThat(cli.run("status", "--via", "127.0.0.1:1", "--tls-cert", none))
                .isEqualTo(2);
        assertErrorLine("--tls-cert, --tls-key and --tls-ca must be given together");

        String[] files = {"--tls-cert", none, "--tls-key", none, "--tls-ca", none};
        assertThat(cli.run(withFlags(files, "status", "--via", "127.0.0.1:1"))).isEqualTo(2);
        assertErrorLine(none + " does not exist");

        String data = folder.resolve("tls").toString();
        assertThat(cli.run(withFlags(files, "start", "--listen", ":0", "--data", data, "--insecure")))
                .isEqualTo(2);
        assertErrorLine("insecure() (--insecure) disables TLS");
        assertThat(cli.run(withFlags(files, "start", "--listen", ":0", "--data", data)))
                .isEqualTo(1);
        assertErrorLine(none + " does not exist");
    }

    private static String[] withFlags(String[] files, String... command) {
        return Stream.concat(Stream.of(command), Stream.of(files)).toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nowhere", "127.0.0.1", "127.0.0.1:x", "127.0.0.1:70000", ":", "no-such-host.invalid:1"})
    void invalidListenAddressIsRejected(String address) {
        assertThat(start("unlistenable", address)).isIn(1, 2);
        assertErrorLine(address.replace(".invalid:1", ".invalid"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:x", "127.0.0.1:70000", "no-such-host.invalid:1"})
    void invalidViaAddressIsRejected(String address) {
        assertThat(cli.run("status", "--via", address, "--timeout", "500ms")).isIn(1, 2, 4);
        assertErrorLine(address.replace(".invalid:1", ".invalid"));
    }

    @Test
    void viaAddressWithoutAListenerExitsWithCode4() throws IOException {
        try (Socket reserved = portWithoutListener()) {
            String unusedAddress = "127.0.0.1:" + reserved.getLocalPort();

            assertThat(cli.run("status", "--via", unusedAddress, "--timeout", "500ms"))
                    .isEqualTo(4);
            assertErrorLine(unusedAddress);
            assertThat(cli.in("x".getBytes(UTF_8)).run("append", "--via", unusedAddress, "--timeout", "500ms"))
                    .isEqualTo(4);
            assertErrorLine(unusedAddress);
        }
    }

    @Test
    void oneReachableViaAddressIsEnough() throws IOException {
        try (Socket reserved = portWithoutListener()) {
            String both = "127.0.0.1:" + reserved.getLocalPort() + "," + seed.address();

            assertThat(cli.run("status", "--via", both)).as(cli.err()).isZero();
        }
    }

    @Test
    void viaAddressOfAnHttpServerExitsWithCode4() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        try {
            String address = "127.0.0.1:" + server.getAddress().getPort();
            assertThat(cli.run("status", "--via", address, "--timeout", "1s")).isEqualTo(4);
            assertErrorLine(address);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void unresponsiveViaAddressExitsWithCode4() throws IOException {
        try (ServerSocket unresponsive = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + unresponsive.getLocalPort();
            assertThat(cli.run("status", "--via", address, "--timeout", "1s")).isEqualTo(4);
            assertErrorLine(address);
        }
    }

    @Test
    void joinFailsWithTheDataOfAnotherCluster() throws Exception {
        try (MemberInProcess other = MemberInProcess.run("start", folder.resolve("other"))) {
            assertThat(other.cluster()).isNotEqualTo(seed.cluster());
        }
        assertThat(cli.run(
                        "join",
                        "--listen",
                        "127.0.0.1:0",
                        "--data",
                        folder.resolve("other").toString(),
                        "--via",
                        seed.address(),
                        "--election-timeout",
                        MemberInProcess.ELECTION_TIMEOUT,
                        "--exit-with-stdin"))
                .isNotZero();
        assertErrorLine("cluster");
    }

    @Test
    void appendStopsAtAnOversizedEntry() {
        String tooLong = "x".repeat((1 << 20) + 1);
        String justRight = "y".repeat(1 << 20);

        assertThat(cli.in(("a\n" + justRight + "\n" + tooLong + "\nb\n").getBytes(UTF_8))
                        .run("append", "--via", seed.address()))
                .isEqualTo(1);
        assertErrorLine("line 3 exceeds the maximum entry size of 1,048,576 bytes, the 2 before it were appended");
        assertThat(cli.run("tail", "--via", seed.address())).isZero();
        assertThat(cli.out()).contains("a\n" + justRight + "\n").doesNotContain(tooLong);
    }

    @Test
    void memberClosesAConnectionThatSendsHttp() throws IOException {
        assertThat(isDisconnectedAfter("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8)))
                .isTrue();
    }

    @Test
    void memberClosesAConnectionThatSendsRandomBytes() throws IOException {
        byte[] garbage = new byte[1 << 20];
        new Random(1).nextBytes(garbage);
        assertThat(isDisconnectedAfter(garbage)).isTrue();
    }

    @Test
    void memberClosesAConnectionThatSendsAnEndlessFrame() throws IOException {
        byte[] frame = new byte[16 << 20];
        java.util.Arrays.fill(frame, (byte) 0x7f);
        assertThat(isDisconnectedAfter(frame)).isTrue();
    }

    /** Sends bytes to the member's port, and returns whether the member closed the connection. */
    private boolean isDisconnectedAfter(byte[] bytes) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), seed.port())) {
            socket.setSoTimeout(RealClock.TIMEOUT_MS);
            try {
                OutputStream out = socket.getOutputStream();
                out.write(bytes);
                out.flush();
                InputStream in = socket.getInputStream();
                while (in.read() >= 0) {
                    // Discard any response.
                }
            } catch (java.net.SocketTimeoutException e) {
                return false;
            } catch (IOException e) {
                return true; // reset: the member closed the connection with input unread
            }
            return true;
        }
    }

    private int start(String data, String listen) {
        return cli.run(
                "start", "--listen", listen, "--data", folder.resolve(data).toString(), "--exit-with-stdin");
    }

    /** Asserts that standard output is empty, and that standard error is one line with any of the given texts. */
    private void assertErrorLine(String... anyOf) {
        assertThat(cli.out()).isEmpty();
        assertThat(cli.err()).hasLineCount(1).startsWith("pando ").containsAnyOf(anyOf);
    }

    /** Reserves a port, so that no other process can listen on it. */
    private static Socket portWithoutListener() throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket;
    }
}
