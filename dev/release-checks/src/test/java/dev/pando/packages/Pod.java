package dev.pando.packages;

import com.google.gson.JsonElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A pod with one container and at most one volume claim, as the API server reports it.
 *
 * @param spareNumber the {@link #number} of a pod without a claim
 */
record Pod(Manifest manifest, int spareNumber) {
    private static final String CONTAINER = "spec/containers/0/";

    String name() {
        return manifest.at("metadata/name").getAsString();
    }

    String uid() {
        return manifest.at("metadata/uid").getAsString();
    }

    boolean isTerminating() {
        return manifest.at("metadata/deletionTimestamp") != null;
    }

    /** Returns false for a temporary pod, which only waits for {@code kubectl exec}. */
    boolean runsPando() {
        return isApplication() || command().get(0).equals("pando");
    }

    /** Returns whether the pod runs an application that embeds Pando, instead of the CLI. */
    boolean isApplication() {
        return command().get(0).equals("java");
    }

    /** Returns the hook's command, which is empty if the hook only sleeps. */
    List<String> preStopHook() {
        if (manifest.at(CONTAINER + "lifecycle/preStop/exec") == null) {
            return List.of();
        }
        return manifest.texts(CONTAINER + "lifecycle/preStop/exec/command");
    }

    Optional<String> claim() {
        return manifest.at("spec/volumes").getAsJsonArray().asList().stream()
                .map(volume -> volume.getAsJsonObject().getAsJsonObject("persistentVolumeClaim"))
                .filter(Objects::nonNull)
                .map(claim -> claim.get("claimName").getAsString())
                .findFirst();
    }

    /** Returns the mounted secrets and config maps, such as {@code secret/pando-tls}, by their paths. */
    Map<String, String> mountedObjects() {
        Map<String, String> byVolume = new TreeMap<>();
        for (JsonElement element : manifest.at("spec/volumes").getAsJsonArray()) {
            Manifest volume = new Manifest("", element.getAsJsonObject());
            String name = volume.at("name").getAsString();
            if (volume.at("secret") != null) {
                byVolume.put(name, "secret/" + volume.at("secret/secretName").getAsString());
            } else if (volume.at("configMap") != null) {
                byVolume.put(name, "configmap/" + volume.at("configMap/name").getAsString());
            }
        }
        Map<String, String> byPath = new TreeMap<>();
        for (JsonElement element : manifest.at(CONTAINER + "volumeMounts").getAsJsonArray()) {
            String object = byVolume.get(element.getAsJsonObject().get("name").getAsString());
            if (object != null) {
                byPath.put(element.getAsJsonObject().get("mountPath").getAsString(), object);
            }
        }
        return byPath;
    }

    /**
     * Returns the number at the end of the claim's name, which selects the volume and address in {@link Containers}.
     */
    int number() {
        return claim().map(claim -> Integer.parseInt(claim.replaceAll(".*-", "")))
                .orElse(spareNumber);
    }

    List<String> command() {
        List<String> command = new ArrayList<>(manifest.texts(CONTAINER + "command"));
        if (manifest.at(CONTAINER + "args") != null) {
            command.addAll(manifest.texts(CONTAINER + "args"));
        }
        return command;
    }

    Map<String, String> environment() {
        if (manifest.at(CONTAINER + "env") == null) {
            return Map.of();
        }
        Map<String, String> environment = new TreeMap<>(manifest.environment(CONTAINER + "env"));
        environment.replaceAll((variable, value) -> value.replace("$(POD)", name()));
        return environment;
    }

    String readinessUrl() {
        String scheme = manifest.at(CONTAINER + "readinessProbe/httpGet/scheme").getAsString();
        return scheme.toLowerCase(Locale.ROOT) + "://0.0.0.0:8080"
                + manifest.at(CONTAINER + "readinessProbe/httpGet/path").getAsString();
    }

    /** Returns the settings on which admission policies decide. */
    List<JsonElement> admissionSettings() {
        return List.of(
                manifest.at("spec/automountServiceAccountToken"),
                manifest.at("spec/securityContext"),
                manifest.at(CONTAINER + "securityContext"),
                manifest.at(CONTAINER + "resources"));
    }
}
