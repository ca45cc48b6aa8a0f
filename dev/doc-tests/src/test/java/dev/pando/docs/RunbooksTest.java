package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the manual's runbooks on a cluster whose policy has withdrawn team A, and its procedure for turning on TLS. */
@Tag("slow")
@Tag("real-clock")
final class RunbooksTest {
    private static final String POLICY = " --access-file access.policy";
    private static final String AS_ADMIN = " --tls-dir pando-tls-holders/client-admin";
    private static final int EXIT_ACCESS_DENIED = 12;

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    private ManualMachines machines;

    @BeforeEach
    void createCredentials(@TempDir Path folder) throws IOException {
        machines = new ManualMachines(folder, ports);
        succeed("pando certs 127.0.0.1 --client admin,team-a --out pando-tls", "a");
        Files.writeString(
                folder.resolve("access.policy"),
                "grant cert:admin admin *\ngrant cert:team-a write *\ndeny cert:team-a\n");
    }

    @AfterEach
    void stopServers() throws IOException {
        machines.stopAll();
    }

    /** Returns the command that contains a text. If the page has several, they must be equal. */
    private static String documented(String page, String text) {
        List<String> commands = Documentation.PAGES.stream()
                .filter(each -> each.name().equals("docs/operations/" + page))
                .flatMap(each -> each.snippets().stream())
                .flatMap(snippet -> snippet.text().lines())
                .filter(line -> line.startsWith("bin/pando ") && line.contains(text))
                .distinct()
                .toList();
        assertThat(commands).hasSize(1);
        return commands.get(0);
    }

    private String succeed(String command, String machine) {
        ManualMachines.Result result = machines.run(command, machine);
        assertThat(result.exitCode()).as("%s: %s", command, result.output()).isZero();
        return result.output().strip();
    }

    /** Avoids {@code pando run}, which waits for several election timeouts before it bootstraps. */
    private void startCluster(String flags) throws IOException {
        machines.start("pando start " + flags, "a");
        machines.start("pando join --via a " + flags, "b", "c");
    }

    private void startProtectedCluster() throws IOException {
        startCluster("--tls-dir pando-tls" + POLICY);
        succeed("pando put colour green --via a" + AS_ADMIN, "a");
        assertProtected("a");
    }

    private void assertFailsWithoutPolicy(String command, String machine) {
        ManualMachines.Result result = machines.run(command.replace(POLICY, "") + " --exit-with-stdin", machine);
        assertThat(result.output()).contains("has no access policy").doesNotContain("listens on");
        assertThat(result.exitCode()).isNotZero();
    }

    private void assertProtected(String... members) {
        for (String member : members) {
            String write = "pando put colour red --tls-dir pando-tls-holders/client-team-a --via " + member;
            assertThat(machines.run(write, member).exitCode()).isEqualTo(EXIT_ACCESS_DENIED);
            assertThat(succeed("pando get colour --via " + member + AS_ADMIN, member))
                    .isEqualTo("green");
        }
    }

    @Test
    void aReplacementDeniesTheWithdrawnClient() throws IOException {
        startProtectedCluster();
        machines.stop("c");
        String replace = documented("recovery.md", "pando replace ");

        assertFailsWithoutPolicy(replace, "d");
        machines.start(replace, "d");

        assertProtected("a", "b", "d");
    }

    @Test
    void theArchivesReadmeStartsAMapAndUsesIt() throws IOException {
        List<String> commands = Files.readAllLines(Documentation.ROOT.resolve("deploy/archive/README.md")).stream()
                .filter(line -> line.startsWith("bin/pando ") && line.contains("a,b,c"))
                .map(line -> line.replaceFirst(" +#.*", ""))
                .toList();
        assertThat(commands).hasSize(3).first().asString().contains(" --map ");

        machines.start(commands.get(0), "a", "b", "c");
        succeed(commands.get(1), "a");

        assertThat(succeed(commands.get(2), "a")).isEqualToIgnoringNewLines("blue");
    }

    @Test
    void aRecoveredClusterDeniesTheWithdrawnClient() throws IOException {
        startProtectedCluster();
        machines.stopAll();
        machines.moveData("b", "b.old");
        machines.moveData("c", "c.old");
        String run = documented("recovery.md", "--peers a,b,c");

        succeed(documented("recovery.md", "10240 --give-up-old"), "a");
        assertFailsWithoutPolicy(run, "a");
        machines.start(run, "a");
        assertFailsWithoutPolicy(run, "b");
        machines.start(run, "b", "c");

        assertProtected("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--give-up-old", "--clone"})
    void aClusterAtAnotherSiteDeniesTheWithdrawnClient(String declaration) throws IOException {
        startProtectedCluster();
        machines.stopAll();
        machines.moveData("a", "x");
        String run = documented("recovery.md", "--peers x,y,z");

        succeed(documented("recovery.md", "10240 " + declaration), "x");
        assertFailsWithoutPolicy(run, "x");
        machines.start(run, "x", "y", "z");

        assertProtected("x", "y", "z");
    }

    @Test
    void aRestoredClusterDeniesTheWithdrawnClient() throws IOException {
        startProtectedCluster();
        succeed(documented("backup.md", "pando backup "), "a");
        machines.stopAll();
        for (String machine : List.of("a", "b", "c")) {
            machines.moveData(machine, machine + ".old");
        }

        machines.start(documented("backup.md", "--restore"), "a", "b", "c");

        assertProtected("a", "b", "c");
    }

    @Test
    void aPlaintextClusterKeepsItsDataOnTheWayToTlsAndBack() throws IOException {
        startCluster("--insecure");
        succeed("pando put colour green --via a", "a");

        machines.stopAll();
        machines.start(documented("security.md", "--peers a,b,c"), "a", "b");
        assertThat(succeed("pando get colour --via a,b" + AS_ADMIN, "a")).isEqualTo("green");
        machines.start(documented("security.md", "--peers a,b,c"), "c");

        succeed("pando put colour blue --via c" + AS_ADMIN, "a");
        succeed(documented("security.md", "pando status "), "a");
        assertThat(machines.run("pando get colour --via a", "a").output()).contains("TLS");

        machines.stopAll();
        machines.start("pando run --peers a,b,c --insecure", "a", "b", "c");
        assertThat(succeed("pando get colour --via a", "a")).isEqualTo("blue");
    }

    @Test
    void aPlaintextFleetKeepsItsGroupsOnTheWayToTls() throws IOException {
        machines.start("pando host --insecure", "a", "b", "c");
        succeed("pando groups create orders --via a,b,c", "a");
        succeed("pando put colour green --group orders --via a", "a");

        machines.stopAll();
        machines.start("pando host --tls-dir pando-tls", "a", "b", "c");

        assertThat(succeed("pando get colour --group orders --via a" + AS_ADMIN, "a"))
                .isEqualTo("green");
    }
}
