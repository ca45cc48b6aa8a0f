package dev.pando.packages;

import static dev.pando.packages.Installation.awaitLine;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Compose file's command, environment and health check, run as local processes. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ComposeTest {
    private static final List<String> SERVICES = List.of("pando-1", "pando-2", "pando-3");

    private final Manifest compose = Manifest.in(Project.root().folder().resolve("deploy/compose/compose.yaml"))
            .get(0);

    @TempDir
    Path dir;

    private Containers containers;

    @BeforeEach
    void install() throws Exception {
        containers = new Containers(dir, SERVICES);
    }

    @AfterEach
    void killAll() throws InterruptedException {
        containers.killAll();
    }

    private static String path(int number, String field) {
        return "services/" + SERVICES.get(number) + "/" + field;
    }

    /** Adds the image's entry point, and gives each peer the test's port. */
    private List<String> command(int number) {
        List<String> command = new ArrayList<>(List.of("pando"));
        compose.texts(path(number, "command")).forEach(word -> command.add(word.replaceAll("pando-\\d", "$0:10240")));
        return command;
    }

    /** Adds the listen address, because all three names belong to this host. */
    private Map<String, String> environment(int number) {
        Map<String, String> environment = new TreeMap<>(Map.of("PANDO_LISTEN", containers.address(number)));
        compose.at(path(number, "environment"))
                .getAsJsonObject()
                .asMap()
                .forEach((name, value) -> environment.put(name, value.getAsString()));
        return environment;
    }

    private boolean isHealthy(int number) throws Exception {
        List<String> check = compose.texts(path(number, "healthcheck/test")).stream()
                .skip(1)
                .map(word -> word.replace("$$", "$"))
                .toList();
        return containers.start(number, check, Map.of()).waitFor() == 0;
    }

    @Test
    void membersDifferOnlyInTheirVolumeAndLoopbackPort() {
        assertThat(compose.at("services").getAsJsonObject().keySet()).containsExactlyElementsOf(SERVICES);
        for (int i = 0; i < SERVICES.size(); i++) {
            assertThat(compose.at(path(i, "command"))).isEqualTo(compose.at(path(0, "command")));
            assertThat(compose.at(path(i, "environment"))).isEqualTo(compose.at(path(0, "environment")));
            assertThat(compose.texts(path(i, "volumes"))).containsExactly(SERVICES.get(i) + ":/var/lib/pando");
            assertThat(compose.texts(path(i, "ports"))).containsExactly("127.0.0.1:" + (8081 + i) + ":8080");
        }
    }

    @Test
    @Tag("slow")
    void theMembersFormOneClusterAndAreHealthyWhileItHasAQuorum() throws Exception {
        assertThat(isHealthy(0)).isFalse();
        List<Process> members = new ArrayList<>();
        for (int i = 0; i < SERVICES.size(); i++) {
            members.add(containers.start(i, command(i), environment(i)));
        }
        for (int i = 0; i < SERVICES.size(); i++) {
            awaitLine(members.get(i), " listens on " + containers.address(i));
        }
        assertThat(containers.output(0, List.of("pando", "members"), environment(0)))
                .contains(containers.address(0), containers.address(1), containers.address(2));
        awaitHealth(true);

        members.get(1).destroyForcibly().waitFor();
        members.get(2).destroyForcibly().waitFor();
        awaitHealth(false);
        assertThat(members.get(0).isAlive()).isTrue();
    }

    /** A change of readiness has no event outside the member, so this probes as the engine does. */
    private void awaitHealth(boolean expected) throws Exception {
        boolean isHealthy;
        do {
            isHealthy = isHealthy(0);
        } while (isHealthy != expected);
    }
}
