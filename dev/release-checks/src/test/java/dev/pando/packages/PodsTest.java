package dev.pando.packages;

import static dev.pando.packages.Installation.awaitLine;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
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
@Timeout(600)
@Tag("real-clock")
final class PodsTest {
    private static final String CONTAINER = "spec/template/spec/containers/0/";

    private final Manifest set = Manifest.in(Project.root().folder().resolve("deploy/kubernetes/pando.yaml")).stream()
            .filter(manifest -> manifest.kind().equals("StatefulSet"))
            .findAny()
            .orElseThrow();

    /** The container's {@code args}. */
    private final List<String> args = new ArrayList<>();

    @TempDir
    Path dir;

    private Containers pods;

    @BeforeEach
    void install() throws Exception {
        pods = new Containers(
                dir,
                IntStream.range(0, 4).mapToObj(i -> "pando-" + i + ".pando").toList());
        pods.prepareAsDocumented("pando");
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
        List<String> command = new ArrayList<>(set.texts(CONTAINER + "command"));
        command.addAll(args);
        List<Process> started = new ArrayList<>();
        for (int number : numbers) {
            started.add(pods.start(number, command, environment(number)));
        }
        for (int i = 0; i < numbers.length; i++) {
            awaitLine(started.get(i), " listens on " + pods.address(numbers[i]));
        }
        return started;
    }

    /** The member's JVM flags must not reach the hook, where an agent or a large heap can fail. */
    private Process preStop(int number) throws IOException {
        List<String> hook = set.texts(CONTAINER + "lifecycle/preStop/exec/command").stream()
                .map(word -> word.replaceAll("sleep \\d+", "true"))
                .toList();
        Map<String, String> environment = environment(number);
        for (String variable : List.of("PANDO_JVM", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            environment.put(variable, "-javaagent:only-for-the-member.jar");
        }
        return pods.start(number, hook, environment);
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
        pods.mountOpenVolume(0);
        Process first = start(0, 1, 2).get(0);
        first.destroyForcibly().waitFor();
        assertThat(pods.rightsOfOthersIn(0)).containsOnly("------");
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

    @Test
    void emptyPodsRestoreTheBackupOnTheFirstVolumeAndResumeAfterAFullStop() throws Exception {
        Path backup = Files.createDirectory(pods.volume(0)).resolve("log.backup");
        try (Member member = Raft.options().dataDir(dir.resolve("old")).start(":0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(backup)) {
            client.append("kept".getBytes(StandardCharsets.UTF_8));
            client.backup(out);
        }
        args.addAll(List.of("--restore", "/var/lib/pando/log.backup"));
        for (Process pod : start(0, 1, 2)) {
            pod.destroy();
            pod.waitFor();
        }

        args.clear();
        start(1, 2);
        awaitLine(watchStatus(1), "\"canCommit\":true");

        awaitLine(pods.start(2, List.of("pando", "tail", "--from", "1", "--follow"), environment(2)), "kept");
    }
}
