package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Peer;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.http.HttpServer;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real cluster, a client, HTTP and the CLI on {@code [::1]}, in a child JVM because test JVMs use IPv4 only. */
@Tag("slow")
@Tag("real-clock")
final class Ipv6Test {
    private static final String NO_IPV6 = "This host has no ::1.";

    @Test
    void everyInterfaceWorksOverIpv6(@TempDir Path dir) throws Exception {
        Path output = dir.resolve("output");
        Process process = ChildJvm.builder(
                        List.of("-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"),
                        Scenario.class,
                        dir.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(output, UTF_8);
        assumeFalse(lines.equals(List.of(NO_IPV6)), NO_IPV6);
        assertThat(lines.stream()
                        .map(line -> line.replaceAll("]:\\d+", "]:PORT").replaceAll("^\\d+$", "INDEX")))
                .containsExactly(
                        "voters: [[::1]:PORT, [::1]:PORT, [::1]:PORT]",
                        "POST http://[::1]:PORT/log: 200",
                        "INDEX",
                        "append: 0",
                        "member",
                        "HTTP",
                        "CLI",
                        "client after a failover",
                        "tail: 0");
    }

    /** Runs in the child JVM. */
    static final class Scenario {

        private Scenario() {}

        public static void main(String[] args) {
            try {
                if (hasIpv6()) {
                    run(Path.of(args[0]));
                } else {
                    System.out.println(NO_IPV6);
                }
            } catch (IOException | InterruptedException | RuntimeException e) {
                System.out.println(e);
            }
            Runtime.getRuntime().halt(0);
        }

        private static boolean hasIpv6() {
            try {
                new ServerSocket(0, 1, InetAddress.getAllByName("::1")[0]).close();
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        private static void run(Path dir) throws IOException, InterruptedException {
            Member first = options(dir, "a").start("[::1]:0");
            List<String> via = List.of(first.self().address());
            Member second = options(dir, "b").join("[::1]:0", via);
            Member third = options(dir, "c").join("[::1]:0", via);
            System.out.println("voters: "
                    + third.roster().voters().stream().map(Peer::address).toList());
            PandoClient client = PandoClient.connect(via, RealClock.TIMEOUT);
            third.log().append("member".getBytes(UTF_8), RealClock.TIMEOUT);

            HttpRequest post = HttpRequest.newBuilder(
                            HttpServer.start(second, "[::1]:0").uri().resolve("log"))
                    .header("Content-Type", "application/octet-stream")
                    .POST(HttpRequest.BodyPublishers.ofString("HTTP"))
                    .build();
            int status = HttpClient.newHttpClient()
                    .send(post, HttpResponse.BodyHandlers.discarding())
                    .statusCode();
            System.out.println("POST " + post.uri() + ": " + status);

            CliContext cli = new CliContext(
                    PandoFacade.PANDO,
                    new ByteArrayInputStream("CLI\n".getBytes(UTF_8)),
                    System.out,
                    System.out,
                    false);
            String both = second.self().address() + "," + third.self().address();
            System.out.println("append: " + Main.execute(cli, "append", "--via", both));

            client.status();
            first.close();
            client.append("client after a failover".getBytes(UTF_8));
            System.out.println("tail: " + Main.execute(cli, "tail", "--via", both));
        }

        private static RaftOptions options(Path dir, String name) {
            return Raft.options()
                    .dataDir(dir.resolve(name))
                    .segmentBytes(1 << 20)
                    .electionTimeout(RealClock.ELECTION_TIMEOUT);
        }
    }
}
