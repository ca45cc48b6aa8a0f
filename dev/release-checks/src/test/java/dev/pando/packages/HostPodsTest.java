package dev.pando.packages;

import static dev.pando.packages.Installation.awaitLine;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The hosts' StatefulSet and its documented commands, run as local processes. */
@Tag("slow")
@Timeout(600)
@Tag("real-clock")
final class HostPodsTest {
    private static final String CONTAINER = "spec/template/spec/containers/0/";
    private static final String EXEC = "kubectl exec pando-host-0 -- ";
    private static final String AS_PROMETHEUS = "--header \"Authorization: Bearer $(cat prometheus.token)\"";
    private static final String AS_ADMIN = "--cert pando-tls/client-admin.crt --key pando-tls/client-admin.key";
    private static final Path ROOT = Project.root().folder();

    /** Enough for every shard to have some. */
    private static final List<String> KEYS =
            IntStream.range(100, 200).mapToObj(number -> "key" + number).toList();

    private final Manifest set = Manifest.in(ROOT.resolve("deploy/kubernetes/pando-hosts.yaml")).stream()
            .filter(manifest -> manifest.kind().equals("StatefulSet"))
            .findAny()
            .orElseThrow();

    private final Map<Integer, Process> running = new TreeMap<>();

    @TempDir
    Path dir;

    private Containers pods;

    @BeforeEach
    void install() throws Exception {
        String name = set.at("metadata/name").getAsString();
        String service = set.at("spec/serviceName").getAsString();
        pods = new Containers(
                dir,
                IntStream.range(0, 4)
                        .mapToObj(number -> name + "-" + number + "." + service)
                        .toList());
    }

    @AfterEach
    void killAll() throws InterruptedException {
        pods.killAll();
    }

    @Test
    void theShardsSpreadOverAFourthPodSurviveALostVolumeAndReturnToThreePods() throws Exception {
        pods.prepareAsDocumented("pando-host");
        start(0); // its probes must pass without a fleet, or a rolling update from 0.2 would stall
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            probe(probe);
        }
        start(1, 2);
        exec(documented(EXEC + "pando groups create data"));
        String puts = KEYS.stream().map(key -> "put " + key + " of-" + key).collect(Collectors.joining("\n"));
        exec("echo '" + puts + "' | pando shell");

        start(3);
        exec(documented(EXEC + "pando groups rebalance --via"));
        assertThat(loads())
                .containsExactly(
                        "9 replicas, 3 leaders",
                        "9 replicas, 3 leaders",
                        "9 replicas, 3 leaders",
                        "9 replicas, 3 leaders");

        assertThat(get(3, "/map/key100", AS_PROMETHEUS)).contains("access-denied");
        assertThat(get(3, "/map/key100", AS_ADMIN)).isEqualTo("of-key100");
        assertThat(get(3, "/metrics", AS_PROMETHEUS).lines())
                .contains("pando_host_replicas{address=\"" + pods.address(3) + "\",state=\"running\"} 9.0");

        running.remove(1).destroyForcibly().waitFor();
        Process hook = preStop(2);
        awaitLine(hook, "waiting for " + pods.address(1) + " (unreachable");
        Files.move(pods.volume(1), dir.resolve("lost"));
        start(1);
        awaitLine(hook, "waiting for " + pods.address(1) + " (missing");
        exec(documented(EXEC + "pando groups rebalance  "));
        assertThat(hook.waitFor()).isZero();
        terminate(2);
        start(2);

        exec(documented(EXEC + "pando groups drain"));
        assertThat(preStop(3).waitFor()).isZero();
        terminate(3);
        exec(documented(EXEC + "pando groups remove-host"));

        assertThat(loads()).hasSize(3).allMatch(load -> load.startsWith("12 replicas"));
        assertThat(exec("pando list").lines().filter(line -> line.startsWith("key")))
                .containsExactlyElementsOf(
                        KEYS.stream().map(key -> key + "\tof-" + key).toList());
    }

    /** Returns the only command in the documentation that starts with this text, without any {@link #EXEC}. */
    private static String documented(String start) throws IOException {
        List<String> found = Files.readAllLines(ROOT.resolve("docs/operations/deployment.md")).stream()
                .filter(line -> line.startsWith(start))
                .toList();
        assertThat(found).as(start).hasSize(1);
        return found.get(0).replace(EXEC, "");
    }

    private Map<String, String> environment(int number) {
        Map<String, String> environment = set.environment();
        String pod = set.at("metadata/name").getAsString() + "-" + number;
        environment.replaceAll((name, value) -> value.replace("$(POD)", pod));
        return environment;
    }

    private void start(int... numbers) throws IOException {
        for (int number : numbers) {
            running.put(number, pods.start(number, set.texts(CONTAINER + "command"), environment(number)));
        }
        for (int number : numbers) {
            awaitLine(running.get(number), " listens on " + pods.address(number));
        }
    }

    private void terminate(int number) throws InterruptedException {
        Process pod = running.remove(number);
        pod.toHandle().destroy(); // unlike Process.destroy, leaves its output open
        assertThat(pod.waitFor()).isZero();
    }

    /** Like the kubelet, addresses the pod by its IP address, sends no token and verifies no certificate. */
    private void probe(String name) throws IOException, InterruptedException {
        String url = set.at(CONTAINER + name + "/httpGet/scheme").getAsString().toLowerCase(Locale.ROOT)
                + "://0.0.0.0:8080" + set.at(CONTAINER + name + "/httpGet/path").getAsString();
        pods.output(
                0,
                List.of("curl", "--fail", "--silent", "--show-error", "--insecure", "--noproxy", "*", url),
                Map.of());
    }

    private String get(int number, String path, String credential) throws IOException, InterruptedException {
        String curl = "curl --silent --show-error --cacert pando-tls/ca.crt --noproxy '*' --connect-to ::0.0.0.0:8080"
                + " " + credential + " https://pando-host-"
                + number + ".pando-host.default.svc";
        return pods.output(number, List.of("sh", "-c", curl + path), environment(number));
    }

    private String exec(String line) throws IOException, InterruptedException {
        return pods.output(0, List.of("sh", "-c", line), environment(0));
    }

    /** The host's JVM flags must not reach the hook, where an agent or a large heap can fail. */
    private Process preStop(int number) throws IOException {
        List<String> hook = set.texts(CONTAINER + "lifecycle/preStop/exec/command").stream()
                .map(word -> word.replaceAll("sleep \\d+", "true"))
                .toList();
        Map<String, String> environment = environment(number);
        for (String variable : List.of("PANDO_JVM", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            environment.put(variable, "-javaagent:only-for-the-host.jar");
        }
        return pods.start(number, hook, environment);
    }

    /** Checks that no group is in trouble, and returns each host's load. */
    private List<String> loads() throws IOException, InterruptedException {
        String output = exec("pando groups list --json");
        JsonObject listing =
                JsonParser.parseString(output.substring(output.indexOf('{'))).getAsJsonObject();
        assertThat(listing.getAsJsonArray("groups").asList())
                .map(group -> group.getAsJsonObject().get("trouble").getAsString())
                .containsOnly("");
        return listing.getAsJsonArray("hosts").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(host -> host.get("replicas") + " replicas, " + host.get("leaders") + " leaders")
                .toList();
    }
}
