package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks those parts of the JDBC example's manifest that have no effect on a control plane without nodes. */
final class JdbcTemplatesTest {
    private static final Path EXAMPLE = Project.root().folder().resolve("examples/spring-jdbc");
    private static final String CONTAINER = "spec/template/spec/containers/0/";

    private final List<Manifest> manifests = Manifest.in(EXAMPLE.resolve("kubernetes.yaml"));
    private final Manifest members = find("StatefulSet", "guests");
    private final Manifest clients = find("Deployment", "guests-client");

    private Manifest find(String kind, String name) {
        return manifests.stream()
                .filter(manifest -> manifest.kind().equals(kind))
                .filter(manifest -> manifest.at("metadata/name").getAsString().equals(name))
                .findAny()
                .orElseThrow();
    }

    /** Returns the kinds of the workloads whose pods match the selector at a path. */
    private List<String> selectedBy(Manifest manifest, String path) {
        Map<String, String> selector = manifest.entries(path);
        return List.of(members, clients).stream()
                .filter(workload -> workload.entries("spec/template/metadata/labels")
                        .entrySet()
                        .containsAll(selector.entrySet()))
                .map(Manifest::kind)
                .toList();
    }

    @Test
    void membersAndClientsRunTheSameApplication() {
        for (String field : List.of("image", "command", "args", "readinessProbe", "livenessProbe/httpGet")) {
            assertThat(clients.at(CONTAINER + field)).as(field).isEqualTo(members.at(CONTAINER + field));
        }
        assertThat(clients.environment()).containsOnlyKeys("SPRING_DATASOURCE_URL");
        assertThat(members.environment()).containsOnlyKeys("SPRING_DATASOURCE_URL", "PANDO_TLS_DIR", "PANDO_VIA");
    }

    @Test
    void onlyMembersHaveStableNamesAndADisruptionBudget() {
        Manifest names = find("Service", members.at("spec/serviceName").getAsString());

        assertThat(selectedBy(names, "spec/selector")).containsExactly("StatefulSet");
        assertThat(names.at("spec/publishNotReadyAddresses").getAsBoolean()).isTrue();
        assertThat(selectedBy(find("PodDisruptionBudget", "guests"), "spec/selector/matchLabels"))
                .containsExactly("StatefulSet");
    }

    @Test
    void bothKindsReceiveRequestsAndReachTheRaftPort() {
        assertThat(selectedBy(find("Service", "guests-http"), "spec/selector"))
                .containsExactly("StatefulSet", "Deployment");
        assertThat(selectedBy(find("NetworkPolicy", "guests"), "spec/ingress/0/from/0/podSelector/matchLabels"))
                .containsExactly("StatefulSet", "Deployment");
    }

    @Test
    void onlyTheAutoscalerSetsTheNumberOfClients() {
        assertThat(find("HorizontalPodAutoscaler", "guests-client").entries("spec/scaleTargetRef"))
                .isEqualTo(Map.of("apiVersion", "apps/v1", "kind", "Deployment", "name", "guests-client"));
        assertThat(clients.at("spec/replicas")).isNull();
    }

    @Test
    void startupProbesOutlastTheWaitForOtherInstances() {
        Manifest settings = Manifest.in(EXAMPLE.resolve("src/main/resources/application.yaml"))
                .getFirst();
        long poolWaitMs = settings.at("spring/datasource/hikari.initialization-fail-timeout")
                .getAsLong();

        assertThat(settings.at("pando/join-timeout").getAsString())
                .isEqualTo(allowedStartTime(members).toDays() + "d");
        assertThat(allowedStartTime(clients)).isGreaterThan(Duration.ofMillis(poolWaitMs));
    }

    private static Duration allowedStartTime(Manifest workload) {
        long periodSeconds =
                workload.at(CONTAINER + "startupProbe/periodSeconds").getAsLong();
        long failures = workload.at(CONTAINER + "startupProbe/failureThreshold").getAsLong();
        return Duration.ofSeconds(periodSeconds * failures);
    }
}
