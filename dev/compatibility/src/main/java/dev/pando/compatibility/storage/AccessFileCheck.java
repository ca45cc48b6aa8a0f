package dev.pando.compatibility.storage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Cli;
import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that an access file means the same to the current build as to the release. The file has every kind of
 * statement, and the release creates its certificates and token. Both builds must compute the same hash, and decide
 * each request as the file says. A member of the current build must also accept the release's token.
 */
public final class AccessFileCheck implements Check {
    private static final String POLICY = """
            # Every kind of statement, principal and resource.
            mode enforce
            audit writes
            grant cert:admin admin *
            grant\tcert:app\twrite\t*/a-*   # separated by tabs
            grant cert:app read orders
            grant "cert:night shift #2" write shards-*/*
            grant spiffe://example.org/billing read */invoices
            grant anonymous monitor *
            grant token:reader read */map
            grant cert:former admin *
            deny cert:former
            grant cert:leaked admin *
            """;

    private static final int GRANTED = 0;
    private static final int DENIED = 12;

    /** A principal that names a client without its prefix stands for that client's certificate. */
    private record Request(String principal, String role, String resource, int exitCode) {}

    private static final List<Request> REQUESTS = List.of(
            new Request("admin", "admin", "*", GRANTED),
            new Request("cert:Admin", "monitor", "*", DENIED),
            new Request("app", "write", "*/a-data", GRANTED),
            new Request("app", "read", "users/a-data", GRANTED),
            new Request("app", "admin", "*/a-data", DENIED),
            new Request("app", "read", "*/b-data", DENIED),
            new Request("app", "read", "orders/items", GRANTED),
            new Request("app", "write", "orders/items", DENIED),
            new Request("app", "read", "*/orders", DENIED),
            new Request("cert:night shift #2", "write", "shards-1/map", GRANTED),
            new Request("cert:night shift #2", "read", "shards/map", DENIED),
            new Request("spiffe://example.org/billing", "read", "*/invoices", GRANTED),
            new Request("spiffe://example.org/billing/test", "read", "*/invoices", DENIED),
            new Request("anonymous", "monitor", "*", GRANTED),
            new Request("anonymous", "read", "*/map", DENIED),
            new Request("token:reader", "read", "*/map", GRANTED),
            new Request("cert:former", "monitor", "*", DENIED),
            new Request("cert:leaked", "admin", "*", GRANTED),
            new Request("leaked", "monitor", "*", DENIED));

    private static final List<String> CLIENTS = List.of("admin", "app", "leaked");

    @Override
    public List<Build> select(List<Build> releases) {
        return Build.since("0.4", releases);
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Path policy = writePolicy(sandbox.cli(release), sandbox);
        Path auditing = sandbox.path("audit.policy");
        String auditingText = Files.readString(policy).replace("mode enforce", "mode audit");
        Files.writeString(auditing, "\ufeff" + auditingText.replace("\n", "\r\n"));

        List<String> problems = new ArrayList<>();
        for (Path file : List.of(policy, auditing)) {
            String released = summarize(sandbox.cli(release), file);
            String present = summarize(sandbox.cli(current), file);
            if (!present.equals(released)) {
                problems.add(file.getFileName() + " had " + released + ", and has " + present);
            }
        }
        for (Build build : List.of(release, current)) {
            for (Request request : REQUESTS) {
                int exitCode = decide(sandbox, build, policy, request);
                if (exitCode != request.exitCode()) {
                    problems.add("build " + build.name() + " exited with " + exitCode + " for " + request);
                }
            }
        }
        problems.addAll(useToken(sandbox, current, policy));
        return new Result("2 hashes, " + REQUESTS.size() + " decisions and a token", problems);
    }

    private static Path writePolicy(Cli release, Sandbox sandbox) throws IOException, InterruptedException {
        String tls = sandbox.path("tls").toString();
        release.runSuccessfully("certs", "localhost", "--client", String.join(",", CLIENTS), "--out", tls);
        String token = release.runSuccessfully(
                "access", "token", "reader", "--out", tokenFile(sandbox).toString());
        Path policy = Files.writeString(sandbox.path("access.policy"), POLICY + token + "\n");
        String leaked =
                release.runSuccessfully("access", "check", "--json", policy.toString(), certificate(sandbox, "leaked"));
        String serial = Json.parse(leaked).required("serial").asText();
        return Files.writeString(policy, "deny serial:" + serial + "\n", StandardOpenOption.APPEND);
    }

    private static String summarize(Cli cli, Path policy) throws IOException, InterruptedException {
        JsonNode report = Json.parse(cli.runSuccessfully("access", "check", "--json", policy.toString()));
        return "the hash " + report.required("hash") + " and the mode " + report.required("mode");
    }

    private static int decide(Sandbox sandbox, Build build, Path policy, Request request)
            throws IOException, InterruptedException {
        String principal =
                CLIENTS.contains(request.principal()) ? certificate(sandbox, request.principal()) : request.principal();
        List<String> command =
                List.of("access", "check", policy.toString(), principal, request.role(), request.resource());
        return sandbox.cli(build).run(command).exitCode();
    }

    private static List<String> useToken(Sandbox sandbox, Build build, Path policy)
            throws IOException, InterruptedException {
        List<String> command = List.of("start", "--map=map", "--access-file=" + policy);
        Http http = RunningMember.launch(sandbox, build, sandbox.path("member"), RunningMember.ANY_PORT, command)
                .http();
        String bearer = "Bearer " + Files.readString(tokenFile(sandbox)).strip();
        List<Integer> statuses = List.of(
                http.send("GET", "/map", "", "Authorization", bearer).statusCode(),
                http.send("PUT", "/map/key", "value", "Authorization", bearer).statusCode(),
                http.send("GET", "/map", "", "Authorization", bearer + "x").statusCode());
        return statuses.equals(List.of(200, 403, 401))
                ? List.of()
                : List.of("a read and a write with the token, and a read with a wrong token, returned " + statuses);
    }

    private static String certificate(Sandbox sandbox, String client) {
        return sandbox.path("tls").resolve("client-" + client + ".crt").toString();
    }

    private static Path tokenFile(Sandbox sandbox) {
        return sandbox.path("reader.token");
    }
}
