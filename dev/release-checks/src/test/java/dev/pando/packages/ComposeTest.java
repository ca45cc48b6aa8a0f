package dev.pando.packages;

import static dev.pando.packages.Installation.awaitLine;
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
import org.junit.jupiter.api.io.TempDir;

/** The Compose file's command, environment and health check, run as local processes. */
@Timeout(300)
@Tag("real-clock")
@Tag("extended")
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

    private Process checkHealth() throws IOException {
        List<String> check = compose.texts(path(0, "healthcheck/test")).stream()
                .skip(1)
                .map(word -> word.replace("$$", "$"))
                .toList();
        return containers.start(0, check, Map.of());
    }

    @Test
    void membersDifferOnlyInTheirVolumeAndLoopbackPort() {
        assertThat(compose.at("services").getAsJsonObject().keySet()).containsExactlyElementsOf(SERVICES);
        for (int i = 0; i < SERVICES.size(); i++) {
            assertThat(compose.at(path(i, "command"))).isEqualTo(compose.at(path(0, "command")));
            assertThat(compose.at(path(i, "environment"))).isEqualTo(compose.at(path(0, "environment")));
            assertThat(compose.texts(path(i, "volumes")))
                    .containsExactly(
                            SERVICES.get(i) + ":/var/lib/pando",
                            "./private/pando-tls-holders/member-" + SERVICES.get(i) + ":/etc/pando/tls:ro",
                            "./private/access:/etc/pando/access:ro");
            assertThat(compose.texts(path(i, "ports"))).containsExactly("127.0.0.1:" + (8081 + i) + ":8080");
        }
    }

    @Test
    @Tag("slow")
    void theHealthCheckFailsWithoutAServerAndWhileTheMemberIsNotReady() throws Exception {
        assertThat(checkHealth().waitFor()).isNotZero();

        Path openssl = Files.writeString(dir.resolve("bin/openssl"), "#!/bin/sh\necho 'HTTP/1.1 503 Unavailable'\n");
        assertThat(openssl.toFile().setExecutable(true)).isTrue();
        assertThat(checkHealth().waitFor()).isNotZero();
    }

    /** Runs one member as its only peer, because {@link PodsTest} already bootstraps three. */
    @Test
    @Tag("slow")
    void aMemberServesTheMapIsHealthyAndKeepsItsFilesPrivate() throws Exception {
        String policy = "/etc/pando/access/access.policy";
        assertThat(compose.texts(path(0, "command")))
                .containsExactly("run", "--peers", String.join(",", SERVICES), "--access-file", policy);
        Path prepare = Project.root().folder().resolve("deploy/compose/prepare");
        containers.output(0, List.of(prepare.toString(), "private"), Map.of());
        containers.mount("private/pando-tls-holders/member-pando-1", "/etc/pando/tls");
        containers.mount("private/access", "/etc/pando/access");
        containers.mountOpenVolume(0);
        Map<String, String> environment = compose.entries(path(0, "environment"));

        String address = containers.address(0); // not all interfaces
        List<String> run = List.of("pando", "run", "--peers", address, "--listen", address, "--access-file", policy);
        awaitLine(containers.start(0, run, environment), " listens on " + address);
        containers.output(0, List.of("pando", "put", "colour", "green"), environment);
        assertThat(containers.rightsOfOthersIn(0)).containsOnly("------");

        // A change of readiness has no event outside the member, so this probes as the engine does.
        int exitCode;
        do {
            exitCode = checkHealth().waitFor();
        } while (exitCode != 0);
    }
}
