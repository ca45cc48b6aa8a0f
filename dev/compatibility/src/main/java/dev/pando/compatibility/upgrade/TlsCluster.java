package dev.pando.compatibility.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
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
import java.util.Collections;
import java.util.List;

/**
 * Three member processes with TLS and a map, and a client process of the release that writes to them continuously. The
 * client's first failed write ends it, which fails the check.
 *
 * <p>The release creates the client certificates: {@code admin} administers the cluster, {@code app} is the writing
 * client, and {@code other} is for a caller with fewer rights.
 */
final class TlsCluster {
    static final int SIZE = 3;
    static final int EXIT_ACCESS_DENIED = 12;

    private static final int WRITES_PER_STEP = 40;

    private final Sandbox sandbox;
    private final Build current;
    private final List<RunningMember> members = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final Child load;

    /** Starts members of the release with these options, and the client. The current build's CLI administers them. */
    TlsCluster(Sandbox sandbox, Build release, Build current, List<String> options)
            throws IOException, InterruptedException {
        this.sandbox = sandbox;
        this.current = current;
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
            members.add(launch(release, sandbox.path("member-" + i), RunningMember.ANY_PORT, command, options));
        }
        List<String> arguments = new ArrayList<>(List.of(tls("client-app.crt"), tls("client-app.key"), tls("ca.crt")));
        members.forEach(member -> arguments.add(member.address()));
        this.load = sandbox.program(release, TlsLoad.class, arguments);
    }

    /** Replaces the access file with one that has the grants of {@code admin} and {@code app}, and these lines. */
    static Path writePolicy(Sandbox sandbox, String... moreLines) throws IOException {
        List<String> lines = new ArrayList<>(List.of(moreLines));
        lines.add("grant cert:admin admin *");
        lines.add("grant cert:app write */" + Load.MAP_NAME);
        Path draft = Files.write(sandbox.path("access.draft"), lines);
        return Files.move(draft, sandbox.path("access.policy"), StandardCopyOption.ATOMIC_MOVE);
    }

    List<RunningMember> members() {
        return List.copyOf(members);
    }

    void restart(int position, Build build, List<String> options) throws IOException, InterruptedException {
        RunningMember member = members.get(position);
        administer("status", "--wait-to-stop", member.address());
        member.process().terminate();
        members.set(position, launch(build, member.data(), member.address(), List.of("resume"), options));
        awaitWrites();
    }

    private RunningMember launch(Build build, Path data, String listen, List<String> command, List<String> options)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(command);
        arguments.addAll(options);
        arguments.addAll(
                List.of("--map", Load.MAP_NAME, "--tls-dir", tlsDirectory().toString()));
        return RunningMember.launch(sandbox, build, data, listen, arguments);
    }

    void makeLeader(RunningMember member) throws IOException, InterruptedException {
        administer("transfer", member.id());
        awaitWrites();
    }

    /** Waits until the status shows this value in a field of every member's access policy. */
    void awaitPolicy(String field, String value) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + Child.TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            awaitWrites();
            JsonNode status = Json.parse(administer("status", "--json").get(0));
            if (status.required("members").findValuesAsText(field).equals(Collections.nCopies(SIZE, value))) {
                return;
            }
        }
        throw new IOException("The status does not show the " + field + " " + value + " for every member.");
    }

    void awaitWrites() throws IOException, InterruptedException {
        acknowledged.addAll(load.availableLines());
        for (int i = 0; i < WRITES_PER_STEP; i++) {
            acknowledged.add(load.line());
        }
    }

    /** Returns the number of acknowledged writes; fails unless the map has as many. */
    int stopLoadAndCount() throws IOException, InterruptedException {
        acknowledged.addAll(load.finishSuccessfully());
        int stored = administer("list", "--map", Load.MAP_NAME, "write-").size();
        if (stored != acknowledged.size()) {
            throw new IOException("The map has " + stored + " of " + acknowledged.size() + " acknowledged writes.");
        }
        return stored;
    }

    /** Runs a command of a build's CLI with the certificate of {@code other}, and returns its exit code. */
    int runAsOther(Build build, RunningMember via, String... command) throws IOException, InterruptedException {
        return runAs(build, "other", via, command).exitCode();
    }

    private List<String> administer(String... command) throws IOException, InterruptedException {
        Cli.Outcome outcome = runAs(current, "admin", members.get(0), command);
        if (outcome.exitCode() != 0) {
            throw new IOException(sandbox.cli(current).describe(List.of(command), "failed"));
        }
        return outcome.lines();
    }

    private Cli.Outcome runAs(Build build, String client, RunningMember via, String... command)
            throws IOException, InterruptedException {
        String files = tls("client-" + client);
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--via", via.address(), "--timeout", "60s"));
        arguments.addAll(List.of("--tls-cert", files + ".crt", "--tls-key", files + ".key", "--tls-ca", tls("ca.crt")));
        return sandbox.cli(build).run(arguments);
    }

    private String tls(String file) {
        return tlsDirectory().resolve(file).toString();
    }

    private Path tlsDirectory() {
        return sandbox.path("pando-tls");
    }
}
