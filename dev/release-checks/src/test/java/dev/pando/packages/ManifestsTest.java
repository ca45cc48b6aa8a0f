package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.gson.JsonElement;
import io.kubernetes.client.openapi.models.V1Job;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PersistentVolumeClaim;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The files for Kubernetes: each field is one that there is, and what belongs together agrees. */
final class ManifestsTest {
    private static final Path FOLDER = Project.root().folder().resolve("deploy/kubernetes");

    private static final Map<String, Schema> SCHEMAS = Map.of(
            "Job", V1Job::validateJsonElement,
            "NetworkPolicy", V1NetworkPolicy::validateJsonElement,
            "PersistentVolumeClaim", V1PersistentVolumeClaim::validateJsonElement,
            "PodDisruptionBudget", V1PodDisruptionBudget::validateJsonElement,
            "Service", V1Service::validateJsonElement,
            "StatefulSet", V1StatefulSet::validateJsonElement);

    private final List<Manifest> founding = Manifest.in(FOLDER.resolve("found.yaml"));
    private final List<Manifest> running = Manifest.in(FOLDER.resolve("pando.yaml"));

    private interface Schema {
        void check(JsonElement json) throws Exception;
    }

    private static Manifest kind(List<Manifest> manifests, String kind) {
        return manifests.stream()
                .filter(manifest -> manifest.kind().equals(kind))
                .findAny()
                .orElseThrow();
    }

    @Test
    void kubernetesKnowsEachField() {
        List<Manifest> all = new ArrayList<>(founding);
        all.addAll(running);
        assertThat(all).hasSize(6).allSatisfy(manifest -> {
            Schema schema = Objects.requireNonNull(SCHEMAS.get(manifest.kind()), manifest.kind());
            assertThatCode(() -> schema.check(manifest.json())).doesNotThrowAnyException();
        });
    }

    @Test
    void theFirstPodGoesOnWithWhatTheJobHasFounded() {
        Manifest set = kind(running, "StatefulSet");
        Manifest claim = kind(founding, "PersistentVolumeClaim");
        Manifest job = kind(founding, "Job");
        String first = set.at("metadata/name").getAsString() + "-0";
        String template = "spec/volumeClaimTemplates/0/";

        assertThat(claim.at("metadata/name").getAsString())
                .isEqualTo(set.at(template + "metadata/name").getAsString() + "-" + first)
                .isEqualTo(job.at("spec/template/spec/volumes/0/persistentVolumeClaim/claimName")
                        .getAsString());
        assertThat(claim.at("spec")).isEqualTo(set.at(template + "spec"));

        Map<String, String> environment = set.environment();
        environment.keySet().removeAll(List.of("PANDO_JVM", "PANDO_OPTIONS")); // for who runs on
        environment.computeIfPresent("PANDO_ADDRESS", (name, address) -> address.replace("$(POD)", first));
        assertThat(job.environment()).isEqualTo(environment);
        String container = "spec/template/spec/containers/0/";
        assertThat(job.at(container + "image")).isEqualTo(set.at(container + "image"));
        assertThat(job.at(container + "volumeMounts/0")).isEqualTo(set.at(container + "volumeMounts/0"));
    }
}
