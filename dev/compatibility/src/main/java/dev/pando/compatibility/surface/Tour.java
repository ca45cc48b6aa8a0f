package dev.pando.compatibility.surface;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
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
    private final Surface surface;
    private final CommandRecorder commands;

    Tour(Sandbox sandbox, Build build, Path directory, Surface surface) {
        this.sandbox = sandbox;
        this.build = build;
        this.surface = surface;
        this.commands = new CommandRecorder(sandbox, build, directory, surface);
    }

    /** Visits what the build has. A later build repeats every step of an earlier one. */
    void run() throws IOException, InterruptedException {
        Path data = visitLogCluster();
        visitOfflineTools(data);
        visitMapCluster();
        visitStandaloneCommands();
        if (build.isAtLeast("0.2")) {
            visitHosts();
        }
        if (build.isAtLeast("0.3")) {
            RecipeTour.run(commands, surface);
        }
        if (build.isAtLeast("0.4")) {
            new AccessTour(commands, surface).run();
            new RecoveryTour(commands, surface).run();
        }
        if (build.isAtLeast("0.5")) {
            new AlarmTour(commands).run();
        }
        if (build.isAtLeast("0.6")) {
            ServiceTour.run(commands, surface);
        }
        if (build.isAtLeast("0.7")) {
            DriverTour.run(commands);
        }
    }

    /** Visits hosts, and the other commands that the first release lacks. */
    private void visitHosts() throws IOException, InterruptedException {
        RunningHost first = host("host-1");
        String via = first.address();
        String backups = commands.path("backups").toString();
        commands.client(via, 0, "groups", "create", "map", "--shards=1", "--replicas=1");
        commands.client(via, 0, "put", "--ttl=1h", "key", "value");
        commands.client(via, 9, "put", "--if-version=0", "key", "value");
        commands.client(via, 0, "get", "key");
        commands.client(via, 0, "list");
        Surface ofHost = new Surface();
        new HttpTour(first.http(), ofHost).visitHost(SHARD);
        commands.client(via, 0, "delete", "key");
        commands.client(via, 8, "get", "key");
        commands.client(via, 0, "compact", "--group", SHARD);
        commands.client(via, 0, "groups", "backup", SHARD, "--to", backups);
        commands.runAs("verify BACKUPS", 0, "verify", "--json", backups);
        commands.client(via, 0, "groups", "delete", SHARD);
        commands.client(via, 0, "groups", "restore", SHARD, "--from", backups, "--replicas=1");
        commands.client(via, 0, "groups", "list");

        RunningHost second = host("host-2");
        commands.client(via + "," + second.address(), 0, "groups", "drain", first.address());
        commands.client(via, 0, "groups", "wait-to-stop", first.address());
        if (build.isAtLeast("0.3")) {
            visitFleet(first, second, ofHost);
        }
        surface.addAll("host ", ofHost);
        first.process().kill();
        commands.finish("host", 0, second.process());
        commands.runAs("verify HOST", 0, "verify", "--json", second.data().toString());
        commands.run(0, "certs", "--json", "--out", commands.path("tls").toString(), "localhost");
    }

    /** For a fleet of two hosts whose operations have all ended. Leaves the drained host killed. */
    private void visitFleet(RunningHost drained, RunningHost other, Surface ofHost)
            throws IOException, InterruptedException {
        String via = other.address();
        commands.client(via, 0, "quota", "1MiB");
        commands.client(via, 0, "groups", "operations");
        commands.client(via, 0, "groups", "follow", "1");
        commands.client(via, 0, "groups", "cancel", "1");
        commands.client(via, 0, "groups", "rebalance", "--dry-run");
        commands.client(via, 0, "groups", "undrain", drained.address());
        commands.client(via, 0, "groups", "drain", drained.address());
        new HttpTour(other.http(), ofHost).visitFleet(SHARD);
        commands.client(via, 0, "groups", "wait-to-stop", drained.address());
        drained.process().kill();
        commands.client(via, 0, "groups", "remove-host", drained.address());
        if (build.isAtLeast("0.5")) {
            commands.client(via, 0, "groups", "dismiss-alarm");
            commands.client(via, 0, "groups", "give-up-old");
        }
    }

    private RunningHost host(String name) throws IOException, InterruptedException {
        return commands.host(name, "--map=map", "--shards=1", "--group-metrics=" + SHARD);
    }

    /** Returns the data directory of the cluster's last member, which is closed. */
    private Path visitLogCluster() throws IOException, InterruptedException {
        RunningMember first = commands.member("first", "start");
        String via = first.address();
        RunningMember second = commands.member("second", "join", "--via", via, "--replica");
        HttpTour http = new HttpTour(first.http(), surface);
        CliCommands.add(sandbox, build, commands.path("picocli-patch"), via, surface);

        Path input = Files.writeString(commands.path("input"), MARKER + "\nnot UTF-8: \u00ff\n", ISO_8859_1);
        commands.run(0, "append", "--via", via, "--timeout=1m", input.toString());
        commands.client(via, 0, "reconfigure", "--promote", second.id());
        commands.client(via, 0, "tail");
        commands.client(via, 0, "status");
        commands.client(via, 0, "members");
        commands.client(via, 0, "backup", commands.path("backup").toString());
        http.visitLog();
        http.visitDocumentedRoutes();

        commands.client(via, 0, "transfer", second.id());
        http.visitMembership(first.id(), second.id());
        RunningMember third = commands.member("third", "join", "--via", via, "--replica");
        commands.client(via, 0, "remove", third.id());
        commands.expectExitCode(5, third.process());
        second.process().kill();
        commands.finish("start", 0, first.process());
        return first.data();
    }

    private void visitOfflineTools(Path data) throws IOException, InterruptedException {
        commands.run(0, "verify", "--json", data.toString());
        commands.run(0, "repair", "--json", data.toString());
        commands.run(0, "recover", "--json", "--yes", "--data", data.toString());
        corruptMarkedEntry(data);
        commands.run(1, "verify", "--json", data.toString());
        commands.run(1, "dump", "--json", data.toString());
    }

    private void visitMapCluster() throws IOException, InterruptedException {
        RunningMember member = commands.member("map", "start", "--map", "map");
        new HttpTour(member.http(), surface).visitMap();
        commands.client(member.address(), 0, "status");
        member.process().kill();
    }

    private void visitStandaloneCommands() throws IOException, InterruptedException {
        commands.run(0, "version", "--json");
        commands.run(2, "version", "--no-such-option");
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            commands.run(4, "status", "--via", "127.0.0.1:" + unresponsive.getLocalPort(), "--timeout", "100ms");
        }
        commands.run(0, "explore", "--json", "pre-votes");
        commands.run(0, "sim", "--json", "--seed", "1", "--seconds", "1", "--members", "1");
        commands.finish(
                "bench",
                0,
                commands.start("bench", "--json", "--members=1", "--in-flight=1", "--warm-up=0", "--seconds=1"));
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
