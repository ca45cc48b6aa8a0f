package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.gson.JsonElement;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the Kubernetes manifests match the schemas and are consistent. */
final class ManifestsTest {
    private static final Path FOLDER = Project.root().folder().resolve("deploy/kubernetes");
    private static final String CONTAINER = "spec/template/spec/containers/0/";

    private static final Map<String, Schema> SCHEMAS = Map.of(
            "NetworkPolicy", V1NetworkPolicy::validateJsonElement,
            "PodDisruptionBudget", V1PodDisruptionBudget::validateJsonElement,
            "Service", V1Service::validateJsonElement,
            "StatefulSet", V1StatefulSet::validateJsonElement);

    private final List<Manifest> running = Manifest.in(FOLDER.resolve("pando.yaml"));
    private final List<Manifest> hosts = Manifest.in(FOLDER.resolve("pando-hosts.yaml"));

    private interface Schema {
        void check(JsonElement json) throws Exception;
    }

    private static Manifest kind(List<Manifest> manifests, String kind) {
        return manifests.stream()
                .filter(manifest -> manifest.kind().equals(kind))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void manifestsMatchTheKubernetesSchemas() {
        assertThat(Stream.concat(running.stream(), hosts.stream())).hasSize(9).allSatisfy(manifest -> {
            Schema schema = Objects.requireNonNull(SCHEMAS.get(manifest.kind()), manifest.kind());
            assertThatCode(() -> schema.check(manifest.json())).doesNotThrowAnyException();
        });
    }

    /** A member cannot change its address, and an update cannot change the volumes' names. */
    @Test
    void volumesFromTheFirstReleaseResume() {
        Manifest set = kind(running, "StatefulSet");

        assertThat(set.environment())
                .containsEntry("PANDO_ADVERTISE", "$(POD).pando:10240")
                .containsEntry("PANDO_DATA", "/var/lib/pando/member");
        assertThat(set.at("spec/volumeClaimTemplates/0/metadata/name").getAsString())
                .isEqualTo("data");
        assertThat(set.at(CONTAINER + "volumeMounts/0").toString())
                .isEqualTo("{\"name\":\"data\",\"mountPath\":\"/var/lib/pando\"}");
    }

    @Test
    void allPeersStartAndFindEachOtherBeforeAnyIsReady() {
        Manifest set = kind(running, "StatefulSet");

        assertThat(set.at("spec/podManagementPolicy").getAsString()).isEqualTo("Parallel");
        assertThat(kind(running, "Service").at("spec/publishNotReadyAddresses").getAsBoolean())
                .isTrue();
        assertThat(set.environment().get("PANDO_PEERS").split(",", -1))
                .hasSize(set.at("spec/replicas").getAsInt());
    }

    /** A host refuses a member's volume, and a shared label would mix the two sets' disruption budgets. */
    @Test
    void theHostsSelectOnlyEachOtherAndShareNoNameWithTheMembers() {
        Manifest set = kind(hosts, "StatefulSet");
        JsonElement labels = set.at("spec/template/metadata/labels");

        assertThat(List.of(
                        set.at("spec/selector/matchLabels"),
                        set.at("spec/template/spec/topologySpreadConstraints/0/labelSelector/matchLabels"),
                        kind(hosts, "Service").at("spec/selector"),
                        kind(hosts, "PodDisruptionBudget").at("spec/selector/matchLabels")))
                .containsOnly(labels)
                .doesNotContain(kind(running, "StatefulSet").at("spec/template/metadata/labels"));
        assertThat(hosts)
                .map(manifest -> manifest.at("metadata/name").getAsString())
                .containsOnly(set.at("spec/serviceName").getAsString(), "pando-host-client")
                .doesNotContain("pando", "pando-client");
        assertThat(kind(hosts, "Service").at("spec/publishNotReadyAddresses").getAsBoolean())
                .isTrue();
    }

    @Test
    void theHostsPeersAreTheFirstPodsAndComeFromAVariable() {
        Manifest set = kind(hosts, "StatefulSet");
        String address = set.environment()
                .get("PANDO_ADVERTISE")
                .replace("$(POD)", set.at("metadata/name").getAsString() + "-%s");

        assertThat(set.environment().get("PANDO_PEERS").split(",", -1))
                .hasSize(set.at("spec/replicas").getAsInt())
                .containsExactly(address.formatted(0), address.formatted(1), address.formatted(2));
        assertThat(set.texts(CONTAINER + "command")).startsWith("pando", "host").doesNotContain("--peers");
    }

    @Test
    void eachPathOfAHostIsOnTheRightVolume() {
        Manifest set = kind(hosts, "StatefulSet");
        Map<String, String> mounts = new TreeMap<>();
        set.at(CONTAINER + "volumeMounts").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .forEach(mount -> mounts.put(
                        mount.get("name").getAsString(), mount.get("mountPath").getAsString()));

        assertThat(Stream.of(
                        "spec/volumeClaimTemplates/0/metadata/name",
                        "spec/template/spec/volumes/0/name",
                        "spec/template/spec/volumes/1/name",
                        "spec/template/spec/volumes/2/name"))
                .map(path -> set.at(path).getAsString())
                .containsExactlyInAnyOrderElementsOf(mounts.keySet());
        assertThat(set.environment())
                .containsEntry("PANDO_DATA", mounts.get("data") + "/host")
                .containsEntry("PANDO_TLS_DIR", mounts.get("tls"));
    }

    @Test
    void everyPodHasAPolicyThatReloadsAndNoTokenWithAllRights() {
        for (Manifest set : List.of(kind(running, "StatefulSet"), kind(hosts, "StatefulSet"))) {
            assertThat(set.texts(CONTAINER + "command")).endsWith("--access-file", "/etc/pando/access/access.policy");
            assertThat(set.at(CONTAINER + "volumeMounts").toString())
                    .contains("\"/etc/pando/access\"")
                    .doesNotContain("subPath");
            assertThat(set.environment()).doesNotContainKeys("PANDO_INSECURE", "PANDO_HTTP_TOKEN_FILE");
        }
    }

    /** Without a grace period of its own, a failed probe would wait for the pod's. */
    @Test
    void hookHoldsAPodAsLongAsAutoscalersWaitButAHungMemberIsKilledSoon() {
        for (Manifest set : List.of(kind(running, "StatefulSet"), kind(hosts, "StatefulSet"))) {
            assertThat(Stream.of("spec/template/spec/", CONTAINER + "startupProbe/", CONTAINER + "livenessProbe/"))
                    .map(path -> set.at(path + "terminationGracePeriodSeconds").getAsInt())
                    .containsExactly(600, 90, 90);
        }
    }

    @Test
    void clientServiceHasAnAddressAndOnlyReadyPods() {
        for (List<Manifest> file : List.of(running, hosts)) {
            assertThat(file.get(1).at("spec").getAsJsonObject().keySet()).containsOnly("selector", "ports");
            assertThat(file.get(1).at("spec/selector"))
                    .isEqualTo(kind(file, "StatefulSet").at("spec/template/metadata/labels"));
        }
    }

    @Test
    void heapFitsTheDefaultQuotaAndTwoThousandReplicasByTheSizingFormula() {
        for (Manifest set : List.of(kind(running, "StatefulSet"), kind(hosts, "StatefulSet"))) {
            long limitMiB = 1024
                    * Long.parseLong(set.at(CONTAINER + "resources/limits/memory")
                            .getAsString()
                            .replace("Gi", ""));
            long heapMiB = limitMiB
                    * Long.parseLong(set.environment().get("PANDO_JVM").replace("-XX:MaxRAMPercentage=", ""))
                    / 100;
            assertThat(heapMiB).isGreaterThanOrEqualTo(2 * (16 + heapMiB / 4 + 80 * 2_000 / 1024));
        }
    }
}
