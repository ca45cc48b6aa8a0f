package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A private Kubernetes control plane on loopback, whose namespace enforces the restricted Pod Security level. It has no
 * nodes. Its processes belong to an {@link Installation}, on whose PATH it puts a {@code kubectl} that reaches only
 * this control plane and fails on any warning.
 */
final class ControlPlane {
    /** The system property that names the directory with etcd and the programs of Kubernetes. */
    static final String PROGRAMS = "pando.kubernetes";

    private static final String KUBECONFIG = """
        apiVersion: v1
        kind: Config
        clusters: [{name: own, cluster: {server: "https://%s", certificate-authority: certs/apiserver.crt}}]
        users: [{name: own, user: {token: "%s"}}]
        contexts: [{name: own, context: {cluster: own, user: own, namespace: default}}]
        current-context: own
        """;

    private static final String KUBECTL = """
        #!/bin/sh
        exec env -i HOME='%1$s' '%2$s' --kubeconfig '%1$s/kubeconfig' --warnings-as-errors "$@"
        """;

    private final Path dir;
    private final Installation installed;

    private ControlPlane(Path dir, Installation installed) {
        this.dir = dir;
        this.installed = installed;
    }

    /** @param dir the installation's working directory */
    static ControlPlane start(Path dir, Installation installed, ReservedPorts ports) throws Exception {
        ControlPlane plane = new ControlPlane(dir, installed);
        String server = ports.address();
        String etcd = "http://" + ports.address();
        plane.writeCredentials(server);
        plane.startEtcd(etcd, "http://" + ports.address());
        plane.startApiServer(server, etcd);
        plane.startControllers();
        plane.kubectl("label namespace default pod-security.kubernetes.io/enforce=restricted"
                + " pod-security.kubernetes.io/warn=restricted");
        return plane;
    }

    /** Runs kubectl with arguments in the shell's syntax, and returns its output. It must succeed. */
    String kubectl(String arguments) throws IOException, InterruptedException {
        return installed.output(List.of("sh", "-c", "kubectl " + arguments), Map.of());
    }

    Process startKubectl(String arguments) throws IOException {
        return installed.start(List.of("sh", "-c", "exec kubectl " + arguments), Map.of());
    }

    private void writeCredentials(String server) throws IOException, GeneralSecurityException {
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        String encoded = Base64.getMimeEncoder().encodeToString(key);
        Files.write(
                dir.resolve("accounts.key"),
                List.of("-----BEGIN PRIVATE KEY-----", encoded, "-----END PRIVATE KEY-----"));

        String token = UUID.randomUUID().toString();
        Files.writeString(dir.resolve("tokens.csv"), token + ",admin,1,system:masters\n");
        Files.writeString(dir.resolve("kubeconfig"), KUBECONFIG.formatted(server, token));

        Path kubectl = Files.writeString(dir.resolve("bin/kubectl"), KUBECTL.formatted(dir, program("kubectl")));
        Files.setPosixFilePermissions(kubectl, PosixFilePermissions.fromString("rwx------"));
    }

    private void startEtcd(String clientUrl, String peerUrl) throws IOException {
        launch(
                "etcd",
                "ready to serve client requests",
                "--data-dir=etcd",
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl);
    }

    private void startApiServer(String address, String etcdUrl) throws IOException, InterruptedException {
        launch(
                "kube-apiserver",
                "Serving securely on",
                "--etcd-servers=" + etcdUrl,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + address.substring(address.indexOf(':') + 1),
                "--endpoint-reconciler-type=none",
                "--cert-dir=certs",
                "--token-auth-file=tokens.csv",
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key",
                "--service-account-issuer=https://127.0.0.1",
                "--service-cluster-ip-range=127.26.0.0/24");
        kubectl("wait --for=create namespace/default --timeout=2m");
    }

    private void startControllers() throws IOException, InterruptedException {
        launch(
                "kube-controller-manager",
                "Starting",
                "--kubeconfig=kubeconfig",
                "--secure-port=0",
                "--leader-elect=false",
                "--controllers=statefulset,deployment,replicaset,serviceaccount,pvc-protection,garbagecollector,resourcequota");
        kubectl("wait --for=create serviceaccount/default --timeout=2m");
    }

    /** Starts a program without environment variables, so that none can point it at another cluster. */
    private void launch(String name, String startedText, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("env", "-i", program(name)));
        command.addAll(List.of(arguments));
        Daemon daemon = new Daemon(name, installed.start(command, Map.of()), startedText);
        assertThat(daemon.awaitStart()).as("%s has started", name).isTrue();
    }

    private static String program(String name) {
        return Path.of(System.getProperty(PROGRAMS), name).toAbsolutePath().toString();
    }
}
