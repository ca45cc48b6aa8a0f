package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The services of the JDBC example's Compose file, run as local processes with their own environment and mounts. */
@Tag("slow")
@Tag("real-clock")
@Timeout(900)
@EnabledIfSystemProperty(named = "pando.packagedExamples", matches = "true", disabledReason = "run .ci/full kubernetes")
final class JdbcComposeTest {
    private static final Path EXAMPLE = Project.root().folder().resolve("examples/spring-jdbc");
    private static final List<String> MEMBERS = List.of("guests-1", "guests-2", "guests-3");
    private static final List<String> ENTRYPOINT = List.of("java", "@/opt/app/jvm.flags", "-jar", "/opt/app/app.jar");

    private final Manifest compose =
            Manifest.in(EXAMPLE.resolve("compose.yaml")).getFirst();

    @TempDir
    Path dir;

    private Containers containers;

    @BeforeEach
    void install() throws Exception {
        containers = new Containers(dir, MEMBERS);
        containers.mountImage(EXAMPLE);
        containers.output(0, List.of(EXAMPLE.resolve("prepare").toString(), "private"), Map.of());
    }

    @AfterEach
    void killAll() throws InterruptedException {
        containers.killAll();
    }

    /** The containers with a number above those of the members are clients. */
    private static String path(int number, String field) {
        return "services/" + (number < MEMBERS.size() ? MEMBERS.get(number) : "client") + "/" + field;
    }

    private Map<String, String> environment(int number) {
        Map<String, String> environment = compose.entries(path(number, "environment"));
        environment.replaceAll((name, value) -> value.replace("$$", "$"));
        if (compose.at(path(number, "hostname")) != null) {
            environment.put("HOSTNAME", compose.at(path(number, "hostname")).getAsString());
        }
        return environment;
    }

    private Daemon create(int number) throws IOException {
        for (String volume : compose.texts(path(number, "volumes"))) {
            String[] parts = volume.split(":", -1);
            if (parts[0].startsWith("./")) {
                Files.createSymbolicLink(containers.ownMount(number, parts[1]), dir.resolve(parts[0]));
            } else {
                containers.mountOpenVolume(number);
            }
        }
        return start(number);
    }

    private Daemon start(int number) throws IOException {
        Process process = containers.start(number, ENTRYPOINT, environment(number));
        return new Daemon("container-" + number, process, Daemon.SPRING_STARTED);
    }

    private boolean isHealthy(int number) throws IOException, InterruptedException {
        List<String> check = compose.texts(path(number, "healthcheck/test")).stream()
                .skip(1)
                .map(word -> word.replace("$$", "$"))
                .toList();
        return containers.start(number, check, Map.of()).waitFor() == 0;
    }

    /** A change of readiness has no event outside the container, so this probes as the engine does. */
    private void awaitHealth(int number, boolean expected) throws IOException, InterruptedException {
        boolean actual;
        do {
            actual = isHealthy(number);
        } while (actual != expected);
    }

    private void awaitUp(int number, Daemon container) throws IOException, InterruptedException {
        assertThat(container.awaitStart())
                .as("container %d has started", number)
                .isTrue();
        awaitHealth(number, true);
    }

    @Test
    void clientsComeAndGoAndOutlastALostMajorityWhileTheMembersStayThree() throws Exception {
        assertThat(isHealthy(0)).isFalse();
        List<Daemon> first = List.of(create(0), create(1), create(2), create(3));
        for (int number = 0; number < first.size(); number++) {
            awaitUp(number, first.get(number));
        }
        containers.http(3, "PUT", "/guests/ann");
        first.get(3).kill();

        first.get(0).stop(); // the first address in a client's URL
        Daemon client = create(4);
        awaitUp(4, client);
        containers.http(4, "PUT", "/guests/bob");

        first.get(1).kill();
        for (int number : List.of(2, 4)) {
            awaitHealth(number, false);
            assertThat(containers.http(number, "GET", "/actuator/health/liveness"))
                    .isEqualTo("{\"status\":\"UP\"}");
        }

        awaitUp(0, start(0));
        awaitHealth(4, true);
        containers.http(4, "PUT", "/guests/cy");
        client.stop();

        assertThat(containers.http(0, "GET", "/guests")).isEqualTo("[\"ann\",\"bob\",\"cy\"]");
        assertThat(containers.voters(0, environment(0)))
                .containsExactly(containers.address(0), containers.address(1), containers.address(2));
        assertThat(List.of(containers.volume(3), containers.volume(4))).noneMatch(Files::exists);
    }
}
