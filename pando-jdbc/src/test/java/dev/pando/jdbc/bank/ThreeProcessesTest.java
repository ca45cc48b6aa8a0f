package dev.pando.jdbc.bank;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.testsupport.Sweep;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/**
 * Runs three {@link BankProcess}es as members and three as their clients, over TLS. It kills and pauses both kinds, and
 * wipes and upgrades the members.
 */
@Tag("real-clock")
@Tag("slow")
@DisabledOnOs(OS.WINDOWS) // has no SIGSTOP
final class ThreeProcessesTest {
    private static final int MEMBERS = 3;
    private static final int INSTANCES = 2 * MEMBERS;
    private static final int KILLS = Sweep.isSampled() ? 2 : 50;
    private static final int TRANSFERS_PER_ROUND = 30;

    /** A release of the bank is given by the locations of its Flyway migrations. */
    private static final String FIRST_RELEASE = "classpath:db/first,classpath:db/receipts";

    private static final List<String> CLIENT_OUTCOMES = List.of("committed", "40001", "08006", "08007");

    private static final Path CERTIFICATES = Path.of(System.getProperty("pando.root", ".."))
            .resolve("pando-transport/src/test/resources/dev/pando/transport/testing/certificates");

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<String> peers = List.of(ports.address(), ports.address(), ports.address());
    private final List<Instance> instances = new ArrayList<>();

    /** The SQLState of each transfer that has ended, or {@code committed}. */
    private final Map<String, String> outcomes = new HashMap<>();

    /** The transfers that a client has made. */
    private final Set<String> ofClients = new HashSet<>();

    @AfterEach
    void stop() {
        instances.forEach(
                instance -> instance.process.destroyForcibly().onExit().join());
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void moneyAddsUpAndNoAcknowledgedCommitIsLost() throws Exception {
        startInstances(MEMBERS);
        startInstances(INSTANCES);
        startTransfers(instances);
        awaitTransfers(instances);
        assertThat(ofClients).hasSize(MEMBERS * TRANSFERS_PER_ROUND);
        assertThat(outcomes.values()).hasSize(INSTANCES * TRANSFERS_PER_ROUND).containsOnly("committed");

        SplittableRandom random = new SplittableRandom(1);
        for (int kill = 1; kill <= KILLS; kill++) {
            if (kill % 10 == 1) {
                pauseBeyondLease(random.nextInt(INSTANCES));
            }
            String release = kill > KILLS / 2 ? FIRST_RELEASE + ",classpath:db/second" : FIRST_RELEASE;
            int victim = random.nextInt(MEMBERS) + (kill % 2 == 0 ? MEMBERS : 0);
            int afterTransfers = 1 + random.nextInt(TRANSFERS_PER_ROUND - 1);
            boolean wipes = kill == KILLS / 2;
            killAndRestart(victim, afterTransfers, wipes, release);
        }

        System.out.println(outcomes.values().stream().collect(groupingBy(outcome -> outcome, counting())));
        for (Instance instance : instances) {
            requireExactData(instance);
        }
    }

    @Test
    void sigtermEndsAProcessThatWaitsForItsPeers() throws Exception {
        try (ServerSocket peer = new ServerSocket()) {
            peer.setReuseAddress(true);
            peer.bind(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(),
                    Integer.parseInt(peers.get(1).split(":", 2)[1])));
            instances.add(new Instance(0, FIRST_RELEASE));
            peer.accept().close();
        }

        instances.get(0).process.toHandle().destroy();

        assertThat(instances.get(0).process.waitFor()).isNotZero();
    }

    private void startInstances(int total) throws IOException {
        int first = instances.size();
        while (instances.size() < total) {
            instances.add(new Instance(instances.size(), FIRST_RELEASE));
        }
        for (Instance instance : instances.subList(first, total)) {
            instance.await("ready");
        }
    }

    private void killAndRestart(int victim, int afterTransfers, boolean wipes, String release) throws Exception {
        startTransfers(instances);
        Instance killed = instances.get(victim);
        killed.awaitEnded(afterTransfers);
        killed.process.toHandle().destroyForcibly();
        killed.process.waitFor();
        killed.output.lines().forEach(killed::note);
        if (wipes) {
            FileSystemUtils.deleteRecursively(dir.resolve("data" + victim));
        }
        instances.set(victim, new Instance(victim, release));
        awaitTransfers(allBut(victim));
        instances.get(victim).await("ready");
    }

    /** The others can finish their transfers only after the paused holder's lease has expired. */
    private void pauseBeyondLease(int victim) throws Exception {
        Instance paused = instances.get(victim);
        paused.input.println("hold");
        paused.await("holding");
        paused.signal("-STOP");
        List<Instance> unaffected = victim < MEMBERS ? allBut(victim).subList(0, MEMBERS - 1) : allBut(victim);
        startTransfers(unaffected);
        awaitTransfers(unaffected);
        paused.signal("-CONT");
        paused.input.println("commit");
        String outcome = paused.await("ended").split(" ", 2)[1];
        assertThat(outcome).isIn(victim < MEMBERS ? List.of("40001") : List.of("40001", "08006", "08007"));
    }

    private List<Instance> allBut(int index) {
        return instances.stream()
                .filter(other -> !other.equals(instances.get(index)))
                .toList();
    }

    private static void startTransfers(List<Instance> on) {
        on.forEach(instance ->
                instance.input.println("transfer\n".repeat(TRANSFERS_PER_ROUND).strip()));
    }

    private static void awaitTransfers(List<Instance> on) throws IOException {
        for (Instance instance : on) {
            instance.awaitEnded(TRANSFERS_PER_ROUND);
        }
    }

    /** Checks the balances and receipts. Each account starts with 100 cents, and the second release adds one. */
    private void requireExactData(Instance instance) throws IOException {
        String dump = "SELECT id FROM receipt UNION ALL SELECT owner || cents FROM account ORDER BY 1";
        Set<String> stored = Set.of(instance.query(dump).split(",", -1));
        int moved = Integer.parseInt(instance.query("SELECT sum(cents) FROM receipt"));

        assertThat(stored).contains("ann" + (101 - moved), "bo" + (101 + moved));
        outcomes.forEach((id, outcome) -> {
            boolean mayLoseMember = ofClients.contains(id);
            assertThat(outcome).isIn(mayLoseMember ? CLIENT_OUTCOMES : List.of("committed", "40001"));
            if (!outcome.equals("08007")) {
                assertThat(stored.contains(id)).as("%s %s", id, outcome).isEqualTo(outcome.equals("committed"));
            }
        });
        assertThat(instance.query(dump)).isEqualTo(instances.get(0).query(dump));
    }

    private final class Instance {
        final Process process;
        final BufferedReader output;
        final PrintWriter input;
        final boolean isClient;

        Instance(int index, String release) throws IOException {
            isClient = index >= MEMBERS;
            List<String> listed = new ArrayList<>(peers);
            Collections.rotate(listed, -index); // each member has a client at first
            String place = isClient
                    ? "//" + String.join(",", listed) + "?"
                    : dir.resolve("data" + index) + "?peers=" + String.join(",", peers) + "&advertise="
                            + peers.get(index) + "&";
            String url = "jdbc:pando:" + place + "tls-cert=" + CERTIFICATES.resolve("pss.pem") + "&tls-key="
                    + CERTIFICATES.resolve("pss.pem") + "&tls-ca=" + CERTIFICATES.resolve("pss-ca.crt");
            List<String> flags = List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-Xmx256m",
                    "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                    "-Dorg.sqlite.tmpdir=" + dir);
            process = ChildJvm.builder(flags, BankProcess.class, url, release)
                    .redirectErrorStream(true)
                    .start();
            output = process.inputReader(StandardCharsets.UTF_8);
            input = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), /* autoFlush= */ true);
        }

        /** Returns the rest of the next line that begins with a word. */
        String await(String word) throws IOException {
            StringBuilder skipped = new StringBuilder();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                note(line);
                if (line.startsWith("> " + word)) {
                    return line.substring(2 + word.length()).strip();
                }
                skipped.append(line).append('\n');
            }
            throw new AssertionError("The process has exited:\n" + skipped);
        }

        void awaitEnded(int transfers) throws IOException {
            for (int i = 0; i < transfers; i++) {
                await("ended");
            }
        }

        void note(String line) {
            if (line.startsWith("> ended ")) {
                String[] words = line.split(" ", 4);
                outcomes.put(words[2], words[3]);
                if (isClient) {
                    ofClients.add(words[2]);
                }
            }
        }

        String query(String sql) throws IOException {
            input.println(sql);
            return await("rows");
        }

        void signal(String name) throws Exception {
            assertThat(new ProcessBuilder("kill", name, Long.toString(process.pid()))
                            .start()
                            .waitFor())
                    .isZero();
        }
    }
}
