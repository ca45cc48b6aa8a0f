package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes a {@link TlsCluster} from 0.3 to an enforced access policy, by the steps in docs/operations/security.md. The
 * client {@code other} has no grant.
 */
public final class AccessUpgradeCheck implements Check {
    @Override
    public boolean appliesTo(Build release) {
        return release.name().equals("0.3"); // later releases have policies
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        return new Rollout(release, current, sandbox).run();
    }

    private static final class Rollout {
        private final Build release;
        private final Build current;
        private final Sandbox sandbox;
        private final TlsCluster cluster;
        private final List<String> problems = new ArrayList<>();

        Rollout(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
            this.release = release;
            this.current = current;
            this.sandbox = sandbox;
            this.cluster = new TlsCluster(sandbox, release, current, List.of());
        }

        Result run() throws IOException, InterruptedException {
            cluster.awaitWrites();
            restartAll(List.of());

            Path policy = TlsCluster.writePolicy(sandbox, "mode audit");
            restartAll(List.of("--access-file", policy.toString()));
            cluster.awaitPolicy("mode", "audit");
            int auditedExitCode = putAsOther(release);
            expect(auditedExitCode == 0, "mode audit rejected a client without a grant");
            expect(isAudited("other", "would-deny"), "mode audit did not log the client without a grant");

            TlsCluster.writePolicy(sandbox, "mode enforce");
            cluster.awaitPolicy("mode", "enforce");
            int releaseExitCode = putAsOther(release);
            expect(releaseExitCode != 0, "the release's client wrote without a grant");
            int currentExitCode = putAsOther(current);
            expect(currentExitCode == TlsCluster.EXIT_ACCESS_DENIED, "the current client did not report a denial");
            for (RunningMember member : cluster.members()) {
                cluster.makeLeader(member);
            }

            int writes = cluster.stopLoadAndCount();
            expect(!isAudited("app", "would-deny") && !isAudited("app", "denied"), "the permitted client was denied");
            expectNoOpenRollback(policy);
            return new Result(writes + " writes across 6 restarts and the change of mode", problems);
        }

        private void restartAll(List<String> options) throws IOException, InterruptedException {
            for (int i = 0; i < TlsCluster.SIZE; i++) {
                cluster.restart(i, current, options);
            }
        }

        /** Checks that the release rejects the access file, so that a rollback cannot silently end access control. */
        private void expectNoOpenRollback(Path policy) throws IOException, InterruptedException {
            RunningMember member = cluster.members().get(0);
            member.process().terminate();
            member.expectRejectedResume(sandbox, release, List.of("--access-file", policy.toString()), "access-file");
            Path config = Files.writeString(sandbox.path("pando.conf"), "access-file = access.policy\n");
            member.expectRejectedResume(sandbox, release, List.of("--config", config.toString()), "access-file");
        }

        private boolean isAudited(String client, String outcome) throws IOException {
            List<String> lines = new ArrayList<>();
            for (RunningMember member : cluster.members()) {
                member.process().errorOutput().lines().forEach(lines::add);
            }
            return lines.stream()
                    .filter(line -> line.contains("\"principal\":\"cert:" + client + "\""))
                    .anyMatch(line -> line.contains("\"outcome\":\"" + outcome + "\""));
        }

        private int putAsOther(Build build) throws IOException, InterruptedException {
            return cluster.runAsOther(build, cluster.members().get(0), "put", "--map", Load.MAP_NAME, "other", "value");
        }

        private void expect(boolean condition, String problem) {
            if (!condition) {
                problems.add(problem);
            }
        }
    }
}
