package dev.pando.compatibility.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Cli;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.Load;
import dev.pando.compatibility.programs.TlsLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes a cluster with TLS from 0.3 to an enforced access policy, by the steps in docs/operations/security.md. A
 * permitted client of the release writes throughout, and its first failed write fails the check.
 *
 * <p>There are three client certificates: {@code admin} administers the cluster, {@code app} is the permitted client,
 * and {@code other} has no grant.
 */
public final class AccessUpgradeCheck implements Check {
    private static final int SIZE = 3;
    private static final int WRITES_PER_STEP = 40;
    private static final int EXIT_ACCESS_DENIED = 12;

    @Override
    public boolean appliesTo(Build release) {
        return release.name().equals("0.3");
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        return new Rollout(release, current, sandbox).run();
    }

    private static final class Rollout {
        private final Build release;
        private final Build current;
        private final Sandbox sandbox;
        private final Path policy;
        private final List<RunningMember> members = new ArrayList<>();
        private final List<String> acknowledged = new ArrayList<>();
        private final List<String> problems = new ArrayList<>();

        Rollout(Build release, Build current, Sandbox sandbox) {
            this.release = release;
            this.current = current;
            this.sandbox = sandbox;
            this.policy = sandbox.path("access.policy");
        }

        Result run() throws IOException, InterruptedException {
            Child load = startRelease();
            awaitWrites(load);
            restartAll(load, List.of("resume"));

            writePolicy("audit");
            restartAll(load, List.of("resume", "--access-file", policy.toString()));
            awaitMode(load, "audit");
            int auditedExitCode = putAsOther(release);
            expect(auditedExitCode == 0, "mode audit rejected a client without a grant");
            expect(isAudited("other", "would-deny"), "mode audit did not log the client without a grant");

            writePolicy("enforce");
            awaitMode(load, "enforce");
            int releaseExitCode = putAsOther(release);
            expect(releaseExitCode != 0, "the release's client wrote without a grant");
            int currentExitCode = putAsOther(current);
            expect(currentExitCode == EXIT_ACCESS_DENIED, "the current client did not report a denial");
            for (RunningMember member : members) {
                makeLeader(load, member);
            }

            acknowledged.addAll(load.finishSuccessfully());
            expect(!isAudited("app", "would-deny") && !isAudited("app", "denied"), "the permitted client was denied");
            int stored = administer("list", "--map", Load.MAP_NAME, "write-").size();
            expect(stored == acknowledged.size(), "the map has " + stored + " of the acknowledged writes");
            expectNoOpenRollback();
            return new Result(acknowledged.size() + " writes across 6 restarts and the change of mode", problems);
        }

        /** Starts the members, and returns the permitted client. */
        private Child startRelease() throws IOException, InterruptedException {
            sandbox.cli(release)
                    .runSuccessfully(
                            "certs",
                            "127.0.0.1",
                            "--client",
                            "admin,app,other",
                            "--out",
                            tlsDirectory().toString());
            for (int i = 0; i < SIZE; i++) {
                List<String> command = i == 0
                        ? List.of("start")
                        : List.of("join", "--via", members.get(0).address());
                members.add(launch(release, sandbox.path("member-" + i), RunningMember.ANY_PORT, command));
            }
            List<String> arguments =
                    new ArrayList<>(List.of(tls("client-app.crt"), tls("client-app.key"), tls("ca.crt")));
            members.forEach(member -> arguments.add(member.address()));
            return sandbox.program(release, TlsLoad.class, arguments);
        }

        private RunningMember launch(Build build, Path data, String listen, List<String> command)
                throws IOException, InterruptedException {
            List<String> arguments = new ArrayList<>(command);
            arguments.addAll(
                    List.of("--map", Load.MAP_NAME, "--tls-dir", tlsDirectory().toString()));
            return RunningMember.launch(sandbox, build, data, listen, arguments);
        }

        private void restartAll(Child load, List<String> command) throws IOException, InterruptedException {
            for (int i = 0; i < SIZE; i++) {
                RunningMember member = members.get(i);
                administer("status", "--wait-to-stop", member.address());
                member.process().terminate();
                members.set(i, launch(current, member.data(), member.address(), command));
                awaitWrites(load);
            }
        }

        private void makeLeader(Child load, RunningMember member) throws IOException, InterruptedException {
            administer("transfer", member.id());
            awaitWrites(load);
        }

        private void writePolicy(String mode) throws IOException {
            List<String> lines =
                    List.of("mode " + mode, "grant cert:admin admin *", "grant cert:app write */" + Load.MAP_NAME);
            Path draft = Files.write(sandbox.path("access.draft"), lines);
            Files.move(draft, policy, StandardCopyOption.ATOMIC_MOVE);
        }

        private void awaitMode(Child load, String mode) throws IOException, InterruptedException {
            long deadlineNanos = System.nanoTime() + Child.TIMEOUT.toNanos();
            while (System.nanoTime() - deadlineNanos < 0) {
                awaitWrites(load);
                JsonNode status = Json.parse(administer("status", "--json").get(0));
                if (status.required("members").findValuesAsText("mode").equals(List.of(mode, mode, mode))) {
                    return;
                }
            }
            throw new IOException("The status does not show the mode " + mode + " for every member.");
        }

        private void awaitWrites(Child load) throws IOException, InterruptedException {
            acknowledged.addAll(load.availableLines());
            for (int i = 0; i < WRITES_PER_STEP; i++) {
                acknowledged.add(load.line());
            }
        }

        /** Checks that the release rejects the access file, so that a rollback cannot silently end access control. */
        private void expectNoOpenRollback() throws IOException, InterruptedException {
            RunningMember member = members.get(0);
            member.process().terminate();
            member.expectRejectedResume(sandbox, release, List.of("--access-file", policy.toString()), "access-file");
            Path config = Files.writeString(sandbox.path("pando.conf"), "access-file = access.policy\n");
            member.expectRejectedResume(sandbox, release, List.of("--config", config.toString()), "access-file");
        }

        private boolean isAudited(String client, String outcome) throws IOException {
            List<String> lines = new ArrayList<>();
            for (RunningMember member : members) {
                member.process().errorOutput().lines().forEach(lines::add);
            }
            return lines.stream()
                    .filter(line -> line.contains("\"principal\":\"cert:" + client + "\""))
                    .anyMatch(line -> line.contains("\"outcome\":\"" + outcome + "\""));
        }

        private int putAsOther(Build build) throws IOException, InterruptedException {
            return runAs(build, "other", "put", "--map", Load.MAP_NAME, "other", "value")
                    .exitCode();
        }

        private List<String> administer(String... command) throws IOException, InterruptedException {
            Cli.Outcome outcome = runAs(current, "admin", command);
            if (outcome.exitCode() != 0) {
                throw new IOException(sandbox.cli(current).describe(List.of(command), "failed"));
            }
            return outcome.lines();
        }

        private Cli.Outcome runAs(Build build, String client, String... command)
                throws IOException, InterruptedException {
            String files = tls("client-" + client);
            List<String> arguments = new ArrayList<>(List.of(command));
            arguments.addAll(List.of("--via", members.get(0).address(), "--timeout", "60s"));
            arguments.addAll(
                    List.of("--tls-cert", files + ".crt", "--tls-key", files + ".key", "--tls-ca", tls("ca.crt")));
            return sandbox.cli(build).run(arguments);
        }

        private String tls(String file) {
            return tlsDirectory().resolve(file).toString();
        }

        private Path tlsDirectory() {
            return sandbox.path("pando-tls");
        }

        private void expect(boolean condition, String problem) {
            if (!condition) {
                problems.add(problem);
            }
        }
    }
}
