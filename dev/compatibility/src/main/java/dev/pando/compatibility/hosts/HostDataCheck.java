package dev.pando.compatibility.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Passes a host's directory from the release to the current build and back, each time after a simulated power loss.
 * A change then forms a fleet, which imports the groups, and whose directory the release must reject.
 *
 * <p>SIGKILL alone leaves every write in the page cache, so a build that ignored the journal would pass. The check
 * therefore also undoes the last writes to the segments, after which only the journal has them.
 */
public final class HostDataCheck implements Check {
    private static final List<String> GROUPS = List.of("orders", "users");

    /** Few enough to fill neither a segment nor a journal file, either of which would fsync the segments. */
    private static final int JOURNALED_APPENDS = 3;

    /** Holds each whole log, however a busy machine batches its writes. */
    private static final List<String> ONE_SEGMENT = List.of("--segment", "64KiB");

    @Override
    public boolean appliesTo(Build release) {
        return !release.isFirstRelease();
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        RunningHost host =
                RunningHost.launch(sandbox, release, sandbox.path("host"), RunningMember.ANY_PORT, ONE_SEGMENT);
        String via = "--via=" + host.address();
        List<String> create = new ArrayList<>(List.of("groups", "create", via, "--replicas=1", "deleted"));
        create.addAll(GROUPS);
        sandbox.pando(release, create).finishSuccessfully();
        sandbox.pando(release, List.of("groups", "delete", via, "deleted")).finishSuccessfully();
        List<String> held = new ArrayList<>(ONE_SEGMENT);
        held.add("--max-protocol-level=" + host.protocolLevel(GROUPS.get(0)));
        host.process().terminate(); // the restart empties the journal
        host = RunningHost.launch(sandbox, release, host.data(), host.address(), ONE_SEGMENT);

        Map<String, List<String>> acknowledged = new HashMap<>();
        List<String> problems = new ArrayList<>();
        append(host, acknowledged);
        for (Build reader : List.of(current, release)) {
            appendAndLosePower(host, acknowledged);
            sandbox.pando(reader, List.of("verify", host.data().toString())).finishSuccessfully();
            host = RunningHost.launch(sandbox, reader, host.data(), host.address(), held);
            append(host, acknowledged);
            compare(host, acknowledged).forEach(problem -> problems.add("build " + reader.name() + ", " + problem));
        }

        host.process().terminate();
        host = RunningHost.launch(sandbox, current, host.data(), host.address(), held);
        sandbox.pando(current, List.of("groups", "create", via, "--replicas=1", "deleted"))
                .finishSuccessfully();
        sandbox.pando(release, List.of("groups", "delete", via, "deleted")).finishSuccessfully();
        append(host, acknowledged);
        compare(host, acknowledged).forEach(problem -> problems.add("in a fleet, " + problem));
        host.process().kill();
        host.expectRejectedStart(sandbox, release, "host-identity.*format");
        return new Result(JOURNALED_APPENDS * GROUPS.size() + " appends replayed in each direction", problems);
    }

    private static void appendAndLosePower(RunningHost host, Map<String, List<String>> acknowledged)
            throws IOException, InterruptedException {
        Path mark = host.data().resolve("journal/mark");
        byte[] checkpoint = Files.readAllBytes(mark);
        Map<Path, byte[]> segments = new HashMap<>();
        try (Stream<Path> files = Files.walk(host.data().resolve("replicas"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".log")).toList()) {
                segments.put(file, Files.readAllBytes(file));
            }
        }
        for (int i = 0; i < JOURNALED_APPENDS; i++) {
            append(host, acknowledged);
        }
        host.process().kill();
        if (!Arrays.equals(checkpoint, Files.readAllBytes(mark))) {
            throw new IOException(host.process().describe("took a checkpoint, which leaves nothing to replay"));
        }
        int undone = 0;
        for (Map.Entry<Path, byte[]> segment : segments.entrySet()) {
            if (!Arrays.equals(segment.getValue(), Files.readAllBytes(segment.getKey()))) {
                Files.write(segment.getKey(), segment.getValue());
                undone++;
            }
        }
        if (undone != GROUPS.size()) {
            throw new IOException("The appends changed " + undone + " segments instead of one in each of " + GROUPS);
        }
    }

    /** Appends one entry to each group. */
    private static void append(RunningHost host, Map<String, List<String>> acknowledged)
            throws IOException, InterruptedException {
        for (String group : GROUPS) {
            List<String> entries = acknowledged.computeIfAbsent(group, unused -> new ArrayList<>());
            String payload = group + "-" + entries.size();
            JsonNode appended = host.http().postJson("/groups/" + group + "/log", "{\"payload\": \"" + payload + "\"}");
            entries.add(appended.required("index") + " " + payload);
        }
    }

    private static List<String> compare(RunningHost host, Map<String, List<String>> acknowledged)
            throws IOException, InterruptedException {
        List<String> problems = new ArrayList<>();
        Transcripts.difference(GROUPS, host.http().getJson("/groups").findValuesAsText("name"))
                .ifPresent(difference -> problems.add("groups: " + difference));
        for (Map.Entry<String, List<String>> group : acknowledged.entrySet()) {
            String log = host.http().get("/groups/" + group.getKey() + "/log");
            Transcripts.difference(group.getValue(), Transcripts.ofEntries(Json.parseAll(log)))
                    .ifPresent(difference -> problems.add(group.getKey() + ": " + difference));
        }
        return problems;
    }
}
