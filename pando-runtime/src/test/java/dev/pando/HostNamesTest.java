package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real members and a client that use host names, in a child JVM with a hosts file and a cache that never expires. */
@Tag("real-clock")
@Tag("slow")
final class HostNamesTest {
    @Test
    void joinersMembersAndClientsFollowNames(@TempDir Path dir) throws Exception {
        try {
            new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2")).close();
        } catch (IOException e) {
            abort("This host has only one loopback address.");
        }
        Path output = dir.resolve("output");
        Process process = ChildJvm.builder(
                        List.of(
                                "-XX:TieredStopAtLevel=1",
                                "-Djdk.net.hosts.file=" + dir.resolve("hosts"),
                                "-Dsun.net.inetaddr.ttl=3600",
                                "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"),
                        Scenario.class,
                        dir.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readAllLines(output, UTF_8))
                    .containsExactly(
                            "joined through a name with several addresses",
                            "a client connected through it",
                            "a follower appended through the moved leader",
                            "a client appended through the moved name");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs in the child JVM. */
    static final class Scenario {
        private Scenario() {}

        public static void main(String[] args) {
            try {
                run(Path.of(args[0]));
            } catch (IOException | RuntimeException e) {
                System.out.println(e);
            }
            Runtime.getRuntime().halt(0);
        }

        private static void run(Path dir) throws IOException {
            writeHosts(dir, "127.0.0.3");
            Member seed = options(dir, "seed").start("127.0.0.2:0");
            int port = Address.parse(seed.self().address()).port();
            List<String> all = List.of("all.test:" + port);
            RaftOptions mover = options(dir, "mover").advertise("mover.test:" + port);

            // The name lists the joiner itself before the seed.
            Member before = mover.join("127.0.0.3:" + port, all);
            System.out.println("joined through a name with several addresses");
            PandoClient.connect(all, RealClock.TIMEOUT).close();
            System.out.println("a client connected through it");

            before.close();
            try (ServerSocket blackHole = new ServerSocket(port, 50, InetAddress.getByName("127.0.0.3"))) {
                writeHosts(dir, "127.0.0.4");
                Member moved = mover.resume("127.0.0.4:" + blackHole.getLocalPort());
                moved.log().append(new byte[1], RealClock.TIMEOUT);
                moved.transferLeadership(moved.self().id());
                seed.log().append(new byte[1], RealClock.TIMEOUT);
                System.out.println("a follower appended through the moved leader");
                PandoClient.connect(List.of("mover.test:" + port), RealClock.TIMEOUT)
                        .append(new byte[1]);
                System.out.println("a client appended through the moved name");
            }
        }

        private static void writeHosts(Path dir, String mover) throws IOException {
            String text = "127.0.0.3 all.test\n127.0.0.2 all.test\n" + mover + " mover.test\n";
            Files.move(
                    Files.writeString(dir.resolve("next"), text), dir.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
        }

        private static RaftOptions options(Path dir, String name) {
            return TestOptions.realClock().dataDir(dir.resolve(name)).segmentBytes(1 << 20);
        }
    }
}
