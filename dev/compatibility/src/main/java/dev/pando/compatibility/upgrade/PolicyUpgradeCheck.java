package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.Load;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Upgrades a {@link TlsCluster} that enforces an access policy, and rolls one member back. The client {@code other} may
 * read but not write. After every restart, the restarted member leads, all members must show the release's hash of the
 * policy, and each must enforce the policy for the clients of both builds.
 */
public final class PolicyUpgradeCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Path policy = TlsCluster.writePolicy(sandbox, "grant cert:other read */" + Load.MAP_NAME);
        String report = sandbox.cli(release).runSuccessfully("access", "check", "--json", policy.toString());
        String hash = Json.parse(report).required("hash").asText();
        String holdLevel = "--max-protocol-level=" + sandbox.cli(release).highestProtocolLevel();
        List<String> options = List.of("--access-file=" + policy, holdLevel);
        TlsCluster cluster = new TlsCluster(sandbox, release, current, options);
        cluster.awaitPolicy("hash", hash);

        List<Build> restarts = List.of(current, current, current, release);
        for (int i = 0; i < restarts.size(); i++) {
            int position = i % TlsCluster.SIZE;
            cluster.restart(position, restarts.get(i), options);
            cluster.makeLeader(cluster.members().get(position));
            cluster.awaitPolicy("hash", hash);
            for (RunningMember member : cluster.members()) {
                expectReadOnly(cluster, release, member);
                expectReadOnly(cluster, current, member);
            }
        }
        return new Result(cluster.stopLoadAndCount() + " writes across " + restarts.size() + " restarts", List.of());
    }

    private static void expectReadOnly(TlsCluster cluster, Build client, RunningMember via)
            throws IOException, InterruptedException {
        int read = cluster.runAsOther(client, via, "get", "--map", Load.MAP_NAME, Load.payload(0));
        int write = cluster.runAsOther(client, via, "put", "--map", Load.MAP_NAME, "other", "value");
        if (read != 0 || write != TlsCluster.EXIT_ACCESS_DENIED) {
            throw new IOException(via.process()
                    .describe(String.format(
                            Locale.ROOT,
                            "let a read-only client of build %s exit with %d for a read and %d for a write",
                            client.name(),
                            read,
                            write)));
        }
    }
}
