package dev.pando.packages;

import static dev.pando.packages.Installation.awaitLine;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The StatefulSet's command, environment and preStop hook, run as local processes. */
@Tag("slow")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PodsTest {
    private static final String CONTAINER = "spec/template/spec/containers/0/";

    private final Manifest set = Manifest.in(Project.root().folder().resolve("deploy/kubernetes/pando.yaml")).stream()
            .filter(manifest -> manifest.kind().equals("StatefulSet"))
            .findAny()
            .orElseThrow();

    @TempDir
    Path dir;

    private Containers pods;

    @BeforeEach
    void install() throws Exception {
        pods = new Containers(
                dir,
                IntStream.range(0, 4).mapToObj(i -> "pando-" + i + ".pando").toList());
    }

    @AfterEach
    void killAll() throws InterruptedException {
        pods.killAll();
    }

    private Map<String, String> environment(int number) {
        Map<String, String> environment = set.environment();
        environment.replaceAll((name, value) -> value.replace("$(POD)", "pando-" + number));
        return environment;
    }

    /** Starts the pods together, and waits until each is a member. */
    private List<Process> start(int... numbers) throws IOException {
        List<Process> started = new ArrayList<>();
        for (int number : numbers) {
            started.add(pods.start(number, set.texts(CONTAINER + "command"), environment(number)));
        }
        for (int i = 0; i < numbers.length; i++) {
            awaitLine(started.get(i), " listens on " + pods.address(numbers[i]));
        }
        return started;
    }

    private Process preStop(int number) throws IOException {
        List<String> hook = set.texts(CONTAINER + "lifecycle/preStop/exec/command").stream()
                .map(word -> word.replaceAll("sleep \\d+", "true"))
                .toList();
        return pods.start(number, hook, environment(number));
    }

    private Process watchStatus(int number) throws IOException {
        return pods.start(number, List.of("pando", "status", "--json", "--watch", "200ms"), environment(number));
    }

    private static JsonObject json(String line) {
        return JsonParser.parseString(line).getAsJsonObject();
    }

    private static List<String> ofMembers(JsonObject status, String field) {
        return status.getAsJsonArray("members").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(member -> member.get(field).getAsString())
                .toList();
    }

    @Test
    void aRolloutWaitsUntilALostPodHasHealedAndAFourthPodJoins() throws Exception {
        Process first = start(0, 1, 2).get(0);
        first.destroyForcibly().waitFor();
        Process watch = watchStatus(1);
        JsonObject before = json(awaitLine(watch, "\"state\":\"unreachable\""));
        watch.destroyForcibly().waitFor();
        assertThat(ofMembers(before, "address"))
                .containsExactlyInAnyOrder(pods.address(0), pods.address(1), pods.address(2));

        Process hook = preStop(2);
        awaitLine(hook, "waiting for " + pods.address(0));
        assertThat(hook.isAlive()).isTrue();

        Files.move(pods.volume(0), dir.resolve("lost"));
        start(0);
        assertThat(hook.waitFor()).isZero();

        start(3);
        JsonObject after = json(awaitLine(watchStatus(3), "\"canCommit\":true"));
        assertThat(after.get("clusterId")).isEqualTo(before.get("clusterId"));
        assertThat(ofMembers(after, "address"))
                .containsExactlyInAnyOrder(pods.address(0), pods.address(1), pods.address(2), pods.address(3));
        assertThat(ofMembers(after, "id"))
                .filteredOn(ofMembers(before, "id")::contains)
                .hasSize(2);
    }
}
