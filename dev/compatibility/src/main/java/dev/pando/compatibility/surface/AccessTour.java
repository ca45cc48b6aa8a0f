package dev.pando.compatibility.surface;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.RunningMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Uses the commands of access control, and a member that has a policy and a witness. */
final class AccessTour {
    private static final int EXIT_OK = 0;
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_ACCESS_DENIED = 12;

    private final CommandRecorder commands;
    private final Surface surface;

    AccessTour(CommandRecorder commands, Surface surface) {
        this.commands = commands;
        this.surface = surface;
    }

    void run() throws IOException, InterruptedException {
        Path tokenFile = commands.path("reader.token");
        JsonNode token = commands.run(EXIT_OK, "access", "token", "--json", "reader", "--out=" + tokenFile);
        List<String> lines = List.of(
                token.path("line").asText(),
                "grant token:reader read *",
                "grant anonymous monitor *",
                "grant cert:admin admin *");
        Path policy = Files.write(commands.path("access.policy"), lines);
        visitOfflineCommands(policy.toString());
        visitCluster(policy, Files.readString(tokenFile).strip());
    }

    private void visitOfflineCommands(String policy) throws IOException, InterruptedException {
        Path tls = commands.path("rekeyed-tls");
        commands.run(EXIT_OK, "certs", "--json", "--out=" + tls, "localhost");
        commands.runAs("certs --rekey", EXIT_OK, "certs", "--json", "--out=" + tls, "--rekey");
        String certificate = tls.resolve("client-admin.crt").toString();
        commands.run(EXIT_OK, "access", "check", "--json", policy, certificate, "admin", "*");
        commands.run(EXIT_ACCESS_DENIED, "access", "check", "--json", policy, "token:reader", "write", "*");
        Path invalid = Files.writeString(commands.path("invalid.policy"), "grant\n");
        commands.run(EXIT_FAILED, "access", "check", invalid.toString());
    }

    private void visitCluster(Path policy, String token) throws IOException, InterruptedException {
        RunningMember member = commands.member("guarded", "start", "--map=map", "--access-file=" + policy);
        String via = member.address();
        commands.client(via, EXIT_ACCESS_DENIED, "put", "key", "value");
        HttpTour http = new HttpTour(member.http(), surface);
        http.call(403, "PUT /map/{}", "key", "value", "Authorization", "Bearer " + token);
        http.call(401, "GET /map", "", "", "Authorization", "Bearer wrong-" + token);
        http.visitMetrics();

        RunningMember witness =
                commands.member("witness", "join", "--witness", "--via", via, "--access-file=" + policy);
        commands.client(via, EXIT_OK, "members");
        commands.client(via, EXIT_OK, "status");
        Surface ofWitness = new Surface();
        HttpTour witnessHttp = new HttpTour(witness.http(), ofWitness);
        witnessHttp.call(200, "GET /members", "", "");
        witnessHttp.call(503, "GET /map", "", "", "Authorization", "Bearer " + token);
        witnessHttp.visitMetrics();
        surface.addAll("witness ", ofWitness);
        witness.process().kill();
        member.process().kill();
    }
}
