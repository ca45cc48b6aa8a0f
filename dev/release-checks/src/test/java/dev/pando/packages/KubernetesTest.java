package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands against a real control plane, whose pods are local processes. */
@Tag("slow")
@Timeout(900)
@EnabledIfSystemProperty(named = ControlPlane.PROGRAMS, matches = ".+", disabledReason = "run .ci/full kubernetes")
final class KubernetesTest {
    private static final Path ROOT = Project.root().folder();
    private static final String MANIFESTS = "deploy/kubernetes";
    private static final String EXAMPLE = "examples/spring-service";
    private static final String JDBC_EXAMPLE = "examples/spring-jdbc";
    private static final String DRY_RUN = "apply --dry-run=server --validate=strict --filename ";
    private static final Pattern EXEC = Pattern.compile("kubectl exec (\\S+) -- (.*)");
    private static final Pattern COPY = Pattern.compile("kubectl cp (.*?)([\\w-]+):(/.*)");

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private Containers containers;
    private ControlPlane plane;
    private Kubelet kubelet;

    @AfterEach
    void killAll() throws InterruptedException {
        if (kubelet != null) {
            kubelet.close();
        }
        containers.killAll();
    }

    @Test
    void everyManifestIsValidAtTheRestrictedLevel() throws Exception {
        startControlPlane("pando");
        List<String> manifests = shell("git -C '" + ROOT + "' grep --untracked -l '^apiVersion:' -- '*.yaml' '*.yml'")
                .lines()
                .toList();
        assertThat(manifests)
                .contains(
                        MANIFESTS + "/pando.yaml",
                        MANIFESTS + "/pando-hosts.yaml",
                        EXAMPLE + "/kubernetes.yaml",
                        JDBC_EXAMPLE + "/kubernetes.yaml");

        for (String manifest : manifests) {
            plane.kubectl(DRY_RUN + "'" + ROOT.resolve(manifest) + "'");
        }

        assertRejected("s/enableServiceLinks/enableServiceLink/", "unknown field");
        assertRejected("/seccompProfile/d", "would violate PodSecurity");
    }

    private void assertRejected(String edit, String reason) {
        assertThatThrownBy(() -> shell("sed '" + edit + "' " + MANIFESTS + "/pando.yaml | kubectl " + DRY_RUN + "-"))
                .hasMessageContaining(reason);
    }

    @Test
    void membersGrowToFiveAndShrinkToThreeWithOnePodDownAtATime() throws Exception {
        deployMembers();
        follow("kubectl replace");
        kubelet.afterEachStop(
                stopped -> exec(stopped.number() == 0 ? "pando-1" : "pando-0", "echo alive | pando append"));

        follow("replicas: 5");
        assertThat(kubelet.takeDeletions()).isEqualTo(rollout(5));
        assertThat(voters()).isEqualTo(addresses(5));

        List<String> shrink = Runbook.commands("pando remove pando-4");
        run(shrink);
        assertThat(kubelet.takeDeletions()).isEqualTo(rolloutAndRemoval(5));
        assertThat(voters()).isEqualTo(addresses(4));

        run(shrink.stream()
                .map(command -> command.replace("pando-4", "pando-3").replace("replicas: 4", "replicas: 3"))
                .toList());
        assertThat(kubelet.takeDeletions()).isEqualTo(rolloutAndRemoval(4));
        assertThat(voters()).isEqualTo(addresses(3));
        assertThat(dir.resolve(MANIFESTS + "/pando.yaml"))
                .hasSameTextualContentAs(ROOT.resolve(MANIFESTS + "/pando.yaml"));
        assertThat(kubelet.failures()).isEmpty();
    }

    /** Returns the deletions of a rollout that stops one pod at a time. */
    private static List<String> rollout(int pods) {
        return IntStream.range(0, pods)
                .mapToObj(step -> "pando-" + (pods - 1 - step) + " left " + (pods - 1) + " ready")
                .toList();
    }

    private static List<String> rolloutAndRemoval(int pods) {
        List<String> deletions = new ArrayList<>(rollout(pods));
        deletions.add(deletions.get(0));
        return deletions;
    }

    @Test
    void membersRecoverFromALostMajorityAndThenFromABackup() throws Exception {
        deployMembers();
        exec("pando-2", "echo kept | pando append");
        exec("pando-2", "pando backup /var/lib/pando/log.backup");
        run(List.of("kubectl cp pando-2:/var/lib/pando/log.backup log.backup"));

        plane.kubectl("delete pvc data-pando-0 data-pando-1 --wait=false");
        follow("kubectl run pando-recover");
        plane.kubectl("rollout status statefulset/pando");
        assertThat(kubelet.latest("pando-recover").admissionSettings())
                .isEqualTo(kubelet.latest("pando-2").admissionSettings());
        assertThat(voters()).isEqualTo(addresses(3));
        assertThat(exec("pando-0", "pando tail --from 1")).contains("kept");

        exec("pando-0", "echo later | pando append");
        follow("kubectl cp log.backup");
        plane.kubectl("rollout status statefulset/pando");
        assertThat(voters()).isEqualTo(addresses(3));
        assertThat(exec("pando-1", "pando tail --from 1")).contains("kept").doesNotContain("later");
    }

    @Test
    void hostsGrowShrinkReplaceAVolumeAndRestoreABackup() throws Exception {
        deploy("pando-host");
        kubelet.afterEachStop(stopped -> exec("pando-host-0", "pando put alive yes"));

        follow("pando groups rebalance --via");
        follow("pando groups drain");
        assertThat(kubelet.takeDeletions()).containsExactly("pando-host-3 left 3 ready");
        follow("kubectl delete pvc data-pando-host-1");
        assertThat(kubelet.takeDeletions()).containsExactly("pando-host-1 left 2 ready");
        assertThat(Containers.json(exec("pando-host-0", "pando groups list --json"))
                        .getAsJsonArray("hosts")
                        .asList())
                .map(host -> host.getAsJsonObject().get("replicas").getAsInt())
                .containsExactly(12, 12, 12);

        follow("-- pando groups backup");
        exec("pando-host-0", "pando put colour red");
        follow("-- pando groups restore");
        assertThat(exec("pando-host-2", "pando get colour")).endsWith("green");
        assertThat(kubelet.failures()).isEmpty();

        kubelet.afterEachStop(stopped -> {});
        follow("kubectl delete -f");
        assertThat(plane.kubectl("get pods,pvc,secrets,statefulsets --output name"))
                .isEmpty();
    }

    @Test
    void springExampleFailsNoCallDuringARolloutAndIsRestoredFromItsArchive() throws Exception {
        startControlPlane("notes");
        shell("cp '" + ROOT.resolve(EXAMPLE) + "/kubernetes.yaml' .");
        containers.mountImage(ROOT.resolve(EXAMPLE));
        startPods("notes");
        kubelet.setRunsHooks(true);
        assertThat(voters("notes-0")).isEqualTo(addresses(3));
        String save = Runbook.commands("commands/save").get(0);
        curl(0, save);

        try (NoteWriters writers = new NoteWriters(containers, kubelet, save)) {
            follow("notes:2");
            System.out.println("Acknowledged writes during the rollout: " + writers.finish());
        }
        assertThat(kubelet.takeDeletions())
                .containsExactly("notes-2 left 2 ready", "notes-1 left 2 ready", "notes-0 left 2 ready");
        assertThat(voters("notes-0")).isEqualTo(addresses(3));

        String archive = dir.resolve("archive").toString();
        run(Runbook.commands("PANDO_ARCHIVE=").stream()
                .map(command -> command.replace("s3://backups/notes", archive))
                .toList());
        curl(0, save.replace("two pints", "three pints"));
        kubelet.setRunsHooks(false); // a hook fails on purpose once there is no quorum to protect
        plane.kubectl("scale statefulset/notes --replicas=0");
        plane.kubectl("delete pvc --all"); // returns once the pods are gone
        follow("PANDO_RESTORE_TO=latest");
        String find = save.substring(0, save.indexOf("commands/save")) + "queries/find -d '{\"name\": \"milk\"}'";
        assertThat(curl(2, find)).isEqualTo("{\"text\":\"three pints\"}");
        assertThat(voters("notes-0")).isEqualTo(addresses(3));
        assertThat(kubelet.failures()).isEmpty();
    }

    @Test
    void jdbcExampleKeepsThreeMembersWhileClientsScaleAndMembersRestart() throws Exception {
        startControlPlane("guests");
        shell("cp '" + ROOT.resolve(JDBC_EXAMPLE) + "/kubernetes.yaml' .");
        containers.mountImage(ROOT.resolve(JDBC_EXAMPLE));
        startPods("guests");
        kubelet.setRunsHooks(true);

        List<Pod> clients = scaleClients(2);
        containers.http(clients.get(0).number(), "PUT", "/guests/ann");
        containers.http(clients.get(1).number(), "PUT", "/guests/bob");
        assertThat(voters("guests-0")).isEqualTo(addresses(3));

        scaleClients(0);
        int client = scaleClients(1).getFirst().number();
        kubelet.takeDeletions();
        plane.kubectl("rollout restart statefulset/guests");
        plane.kubectl("rollout status statefulset/guests");
        assertThat(kubelet.takeDeletions()) // two members and the client
                .containsExactly("guests-2 left 3 ready", "guests-1 left 3 ready", "guests-0 left 3 ready");

        containers.http(client, "PUT", "/guests/cy");
        assertThat(containers.http(2, "GET", "/guests")).isEqualTo("[\"ann\",\"bob\",\"cy\"]");
        assertThat(voters("guests-0")).isEqualTo(addresses(3));
        assertThat(plane.kubectl("get pvc --output jsonpath={.items[*].metadata.name}"))
                .isEqualTo("data-guests-0 data-guests-1 data-guests-2");
        assertThat(kubelet.failures()).isEmpty();
    }

    /** Sets the number of clients, as the autoscaler does, and returns them once they are ready. */
    private List<Pod> scaleClients(int count) throws IOException, InterruptedException {
        plane.kubectl("scale deployment/guests-client --replicas=" + count);
        plane.kubectl("rollout status deployment/guests-client");
        if (count == 0) {
            plane.kubectl("wait --for=delete pod --selector app.kubernetes.io/component=client --timeout=2m");
        }
        List<Pod> clients = kubelet.readyPods().stream()
                .filter(pod -> pod.claim().isEmpty())
                .toList();
        assertThat(clients).hasSize(count);
        return clients;
    }

    private String curl(int pod, String command) throws IOException, InterruptedException {
        return containers.output(pod, List.of("sh", "-c", command), NoteWriters.NO_PROXY);
    }

    private void startControlPlane(String set) throws Exception {
        List<String> names = IntStream.range(0, 5)
                .mapToObj(number -> set + "-" + number + "." + set)
                .toList();
        containers = new Containers(dir, names);
        plane = ControlPlane.start(dir, containers.installation(), ports);
        shell("mkdir deploy && cp -R '" + ROOT.resolve(MANIFESTS) + "' deploy/"); // the manual edits the manifests
    }

    private void deploy(String set) throws Exception {
        startControlPlane(set);
        startPods(set);
    }

    /**
     * Follows the block that creates a StatefulSet, in a namespace whose quota rejects pods that state no resources.
     */
    private void startPods(String set) throws Exception {
        plane.kubectl("create quota all --hard=requests.cpu=10,requests.memory=20Gi,limits.memory=20Gi");
        kubelet = new Kubelet(plane, containers);
        follow("pando certs '*." + set + "'");
    }

    private void deployMembers() throws Exception {
        deploy("pando");
        assertThat(voters()).isEqualTo(addresses(3));
    }

    /** Runs the manual's only block that contains the text. */
    private void follow(String containing) throws IOException, InterruptedException {
        run(Runbook.commands(containing));
    }

    /** Runs commands unchanged, except for those that need a container runtime. */
    private void run(List<String> commands) throws IOException, InterruptedException {
        for (String command : commands) {
            System.out.println("$ " + command);
            Matcher exec = EXEC.matcher(command);
            Matcher copy = COPY.matcher(command);
            if (exec.matches()) {
                exec(exec.group(1), exec.group(2));
            } else if (copy.matches()) {
                exec(copy.group(2), "cp -R " + copy.group(1) + copy.group(3));
            } else {
                shell(command.replace("IMAGE", "pando"));
            }
        }
    }

    /** Runs a command in a pod, whose {@code /tmp} is on its volume. */
    private String exec(String name, String command) throws IOException, InterruptedException {
        Pod pod = kubelet.awaitRunning(name);
        List<String> words = List.of("sh", "-c", command.replace(" /tmp/", " /var/lib/pando/"));
        return containers.output(pod.number(), words, pod.environment());
    }

    private String shell(String command) throws IOException, InterruptedException {
        return containers.installation().output(List.of("sh", "-c", command), Map.of());
    }

    private List<String> addresses(int count) {
        return IntStream.range(0, count).mapToObj(containers::address).toList();
    }

    private List<String> voters() throws IOException, InterruptedException {
        return voters("pando-0");
    }

    private List<String> voters(String pod) throws IOException, InterruptedException {
        Pod running = kubelet.awaitRunning(pod);
        return containers.voters(running.number(), running.environment());
    }
}
