package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Members;
import dev.pando.PandoClient;
import dev.pando.Peer;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the pods run, as processes that find each other by the names that they have in Kubernetes: a file gives those to them, each
 * for a loopback address of its own, and the service's name for all.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PodsTest {
    private static final int UNREACHABLE = 4;
    private static final Path ROOT = Project.root().folder();

    @TempDir
    Path dir;

    private final List<Process> running = new ArrayList<>();
    private int port;

    @BeforeEach
    void giveNames() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        Stream<String> names =
                IntStream.range(0, 4).mapToObj(i -> ip(i) + " pando-" + i + ".pando\n" + ip(i) + " pando");
        Files.write(dir.resolve("hosts"), names.toList());
    }

    @AfterEach
    void endAll() throws InterruptedException {
        for (Process process : running) {
            process.destroyForcibly().waitFor();
        }
    }

    private static String ip(int number) {
        return "127.0.0." + (number + 2);
    }

    private String address(int number) {
        return "pando-" + number + ".pando:" + port;
    }

    private Path volume(int number) {
        return dir.resolve("volume-" + number);
    }

    /** Starts what a pod of that number runs: {@code found} or {@code run}. */
    private Process pod(int number, String task, Map<String, String> more) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("sh", ROOT.resolve("deploy/image/pando-pod").toString(), task);
        Map<String, String> environment = builder.environment();
        environment.put("PATH", ROOT.resolve("deploy/image") + ":" + environment.get("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("PANDO_JAR", ROOT.resolve("pando-cli/target/pando.jar").toString());
        environment.put(
                "PANDO_JVM",
                "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + dir.resolve("hosts"));
        environment.put("PANDO_ADDRESS", address(number));
        environment.put("PANDO_LISTEN", address(number));
        environment.put("PANDO_VIA", address(0) + "," + address(1) + ",pando:" + port);
        environment.put("PANDO_DATA", volume(number).toString());
        environment.putAll(more);
        Process process = builder.redirectErrorStream(true).start();
        running.add(process);
        return process;
    }

    private Process member(int number) throws IOException {
        Process process = pod(number, "run", Map.of());
        StringBuilder said = new StringBuilder();
        BufferedReader lines = process.inputReader();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            said.append(line).append('\n');
            if (line.contains(" listens on " + address(number))) {
                return process;
            }
        }
        throw new AssertionError("Pod " + number + " has ended: " + said);
    }

    private static int exitCode(Process process) throws InterruptedException {
        return process.waitFor();
    }

    private Members members() {
        try (PandoClient client = PandoClient.connect(List.of(ip(0) + ":" + port))) {
            return client.members();
        }
    }

    private void loseVolume(int number) throws IOException {
        try (Stream<Path> files = Files.walk(volume(number))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    @Tag("slow")
    void podsEnterTheOneClusterThatTheJobHasFounded() throws Exception {
        Map<String, String> nobodyIsThere = Map.of("PANDO_PATIENCE", "1s");
        assertThat(exitCode(pod(1, "run", nobodyIsThere))).isEqualTo(UNREACHABLE);
        assertThat(volume(1)).doesNotExist();

        assertThat(exitCode(pod(0, "found", nobodyIsThere))).isZero();
        member(0);
        member(1);
        Process last = member(2);
        Members three = members();
        assertThat(three.roster().voters())
                .extracting(Peer::address)
                .containsExactlyInAnyOrder(address(0), address(1), address(2));

        last.destroyForcibly().waitFor();
        loseVolume(2);
        member(2);
        Members again = members();
        assertThat(again.status().cluster()).isEqualTo(three.status().cluster());
        assertThat(again.roster().voters())
                .extracting(Peer::address)
                .containsExactlyInAnyOrder(address(0), address(1), address(2));
        assertThat(again.roster().voters()).isNotEqualTo(three.roster().voters());

        assertThat(exitCode(pod(3, "found", Map.of()))).isZero();
        assertThat(volume(3)).doesNotExist();
    }
}
