package dev.pando.compatibility.surface;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.surface.Surface.Category;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs one build's commands on real clusters and data directories, and collects their JSON fields and exit codes. The
 * steps reach the same states in every run, so that no field is present or absent by chance.
 */
final class Tour {
    /** The payload of the entry that is corrupted on disk. */
    private static final String MARKER = "q7Zk2Xw9Lp4Vb8Rt";

    private static final String SHARD = "map-0-of-1";

    private final Sandbox sandbox;
    private final Build build;
    private final Path directory;
    private final Surface surface;

    Tour(Sandbox sandbox, Build build, Path directory, Surface surface) {
        this.sandbox = sandbox;
        this.build = build;
        this.directory = directory;
        this.surface = surface;
    }

    void run() throws IOException, InterruptedException {
        Path data = visitLogCluster();
        visitOfflineTools(data);
        visitMapCluster();
        visitStandaloneCommands();
    }

    /** Visits hosts, and the other commands that the first release lacks. */
    void visitHosts() throws IOException, InterruptedException {
        RunningHost first = host("host-1");
        String via = "--via=" + first.address();
        String backups = directory.resolve("backups").toString();
        groups("create", via, "map", "--shards=1", "--replicas=1");
        pando(0, "put", via, "--json", "--ttl=1h", "key", "value");
        pando(9, "put", via, "--json", "--if-version=0", "key", "value");
        pando(0, "get", via, "--json", "key");
        pando(0, "list", via, "--json");
        Surface ofHost = new Surface();
        new HttpTour(first.http(), ofHost).visitHost(SHARD);
        surface.addAll("host ", ofHost);
        pando(0, "delete", via, "--json", "key");
        pando(8, "get", via, "--json", "key");
        pando(0, "compact", via, "--json", "--group", SHARD);
        groups("backup", via, SHARD, "--to", backups);
        collect(0, "verify BACKUPS", sandbox.pando(build, List.of("verify", "--json", backups)));
        groups("delete", via, SHARD);
        groups("restore", via, SHARD, "--from", backups, "--replicas=1");
        groups("list", via);

        RunningHost second = host("host-2");
        groups("drain", via + "," + second.address(), first.address());
        groups("wait-to-stop", via, first.address());
        first.process().kill();
        collect(0, "host", second.process());
        collect(
                0,
                "verify HOST",
                sandbox.pando(build, List.of("verify", "--json", second.data().toString())));
        pando(0, "certs", "--json", "--out", directory.resolve("tls").toString(), "localhost");
    }

    private RunningHost host(String name) throws IOException, InterruptedException {
        List<String> options = List.of("--map=map", "--shards=1", "--group-metrics=" + SHARD);
        return RunningHost.launch(sandbox, build, directory.resolve(name), RunningMember.ANY_PORT, options);
    }

    private void groups(String command, String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("groups", command, "--json"));
        all.addAll(List.of(arguments));
        collect(0, "groups " + command, sandbox.pando(build, all));
    }

    /** Returns the data directory of the cluster's last member, which is closed. */
    private Path visitLogCluster() throws IOException, InterruptedException {
        RunningMember first = member("first", "start");
        String via = first.address();
        RunningMember second = member("second", "join", "--via", via, "--replica");
        HttpTour http = new HttpTour(first.http(), surface);
        CliCommands.add(sandbox, build, directory.resolve("picocli-patch"), via, surface);

        Path input = Files.writeString(directory.resolve("input"), MARKER + "\nnot UTF-8: \u00ff\n", ISO_8859_1);
        pando(0, "append", "--via", via, input.toString());
        pando(0, "reconfigure", "--via", via, "--json", "--promote", second.id());
        pando(0, "tail", "--via", via, "--json");
        pando(0, "status", "--via", via, "--json");
        pando(0, "members", "--via", via, "--json");
        pando(0, "backup", "--via", via, "--json", directory.resolve("backup").toString());
        http.visitLog();
        http.visitDocumentedRoutes();

        pando(0, "transfer", "--via", via, "--json", second.id());
        http.visitMembership(first.id(), second.id());
        RunningMember third = member("third", "join", "--via", via, "--replica");
        pando(0, "remove", "--via", via, "--json", third.id());
        expectExitCode(5, third.process());
        second.process().kill();
        collect(0, "start", first.process());
        return first.data();
    }

    private void visitOfflineTools(Path data) throws IOException, InterruptedException {
        pando(0, "verify", "--json", data.toString());
        pando(0, "repair", "--json", data.toString());
        pando(0, "recover", "--json", "--yes", "--data", data.toString());
        corruptMarkedEntry(data);
        pando(1, "verify", "--json", data.toString());
        pando(1, "dump", "--json", data.toString());
    }

    private void visitMapCluster() throws IOException, InterruptedException {
        RunningMember member = member("map", "start", "--map", "map");
        new HttpTour(member.http(), surface).visitMap();
        pando(0, "status", "--via", member.address(), "--json");
        member.process().kill();
    }

    private void visitStandaloneCommands() throws IOException, InterruptedException {
        pando(0, "version", "--json");
        pando(2, "version", "--no-such-option");
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            pando(4, "status", "--via", "127.0.0.1:" + unresponsive.getLocalPort(), "--timeout", "100ms");
        }
        pando(0, "explore", "--json", "pre-votes");
        pando(0, "sim", "--json", "--seed", "1", "--seconds", "1", "--members", "1");
        pando(0, "bench", "--json", "--members", "1", "--in-flight", "1", "--warm-up", "0", "--seconds", "1");
    }

    private RunningMember member(String name, String... command) throws IOException, InterruptedException {
        RunningMember member =
                RunningMember.launch(sandbox, build, directory.resolve(name), RunningMember.ANY_PORT, List.of(command));
        surface.addJson(Category.CLI_JSON, "pando " + command[0], member.announcement());
        return member;
    }

    private void pando(int expectedExitCode, String... arguments) throws IOException, InterruptedException {
        collect(expectedExitCode, arguments[0], sandbox.pando(build, List.of(arguments)));
    }

    /** Closes the command's input, waits for its end, and collects the JSON objects among its lines of output. */
    private void collect(int expectedExitCode, String command, Child process) throws IOException, InterruptedException {
        for (String line : process.finish()) {
            if (line.startsWith("{")) {
                JsonNode object = Json.parse(line);
                if (command.equals("sim")) {
                    clearCounts(object);
                }
                surface.addJson(Category.CLI_JSON, "pando " + command, object);
            }
        }
        expectExitCode(expectedExitCode, process);
    }

    /** The keys of these objects name what one seed happened to do, which changes with the simulator. */
    private static void clearCounts(JsonNode totals) {
        for (String field : List.of("faults", "reached")) {
            if (totals.get(field) instanceof ObjectNode counts) {
                counts.removeAll();
            }
        }
    }

    private void expectExitCode(int expected, Child process) throws IOException, InterruptedException {
        if (process.exitCode() != expected) {
            surface.fail(process.describe("exited with " + process.exitCode() + " instead of " + expected));
        }
    }

    /** Finds the entry by its payload, which needs no knowledge of the storage format. */
    private static void corruptMarkedEntry(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String bytes = Files.readString(file, ISO_8859_1);
                if (bytes.contains(MARKER)) {
                    Files.writeString(file, bytes.replace(MARKER, "x".repeat(MARKER.length())), ISO_8859_1);
                }
            }
        }
    }
}
