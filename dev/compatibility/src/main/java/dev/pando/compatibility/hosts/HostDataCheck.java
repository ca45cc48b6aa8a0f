package dev.pando.compatibility.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Cli;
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
 * Checks that the current build replays the release's journal. A host makes its groups' appends durable in one shared
 * journal, and fsyncs their log segments only later, at a checkpoint.
 *
 * <p>The check passes a host's directory from the release to the current build after a simulated
 * power loss. SIGKILL alone leaves every write in the page cache, so a build that ignored the journal would pass. The
 * check therefore also undoes the last writes to the segments, after which only the journal has them.
 *
 * <p>Finally, the check creates and deletes a group on the current build, which forms a fleet if there is none yet.
 */
public final class HostDataCheck implements Check {
    private static final List<String> GROUPS = List.of("orders", "users");

    /** Few enough to fill neither a segment nor a journal file, either of which would fsync the segments. */
    private static final int JOURNALED_APPENDS = 3;

    /** The journal also takes a checkpoint every few seconds, which may fall between the appends and the kill. */
    private static final int MAX_CHECKPOINTS = 5;

    private static final String TIMEOUT = "--timeout=1m";

    /** Holds each whole log, however a busy machine batches its writes. */
    private static final List<String> ONE_SEGMENT = List.of("--segment", "64KiB");

    @Override
    public List<Build> select(List<Build> releases) {
        return Build.since("0.2", releases);
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        RunningHost host =
                RunningHost.launch(sandbox, release, sandbox.path("host"), RunningMember.ANY_PORT, ONE_SEGMENT);
        String via = "--via=" + host.address();
        for (String group : GROUPS) {
            sandbox.cli(release).runSuccessfully("groups", "create", via, TIMEOUT, "--replicas=1", group);
        }
        createAndDelete(sandbox.cli(release), via);
        host.process().terminate(); // the restart empties the journal
        host = RunningHost.launch(sandbox, release, host.data(), host.address(), ONE_SEGMENT);
        Map<String, List<String>> acknowledged = new HashMap<>();
        appendToEachGroup(host, acknowledged);
        appendAndLosePower(sandbox, release, host, acknowledged);

        sandbox.cli(current).runSuccessfully("verify", host.data().toString());
        host = RunningHost.launch(sandbox, current, host.data(), host.address(), ONE_SEGMENT);
        appendToEachGroup(host, acknowledged); // a restarted replica serves only what it knows to be committed
        List<String> problems = new ArrayList<>(compare(host, acknowledged));

        createAndDelete(sandbox.cli(current), via);
        appendToEachGroup(host, acknowledged);
        compare(host, acknowledged).forEach(problem -> problems.add("in a fleet, " + problem));
        return new Result(JOURNALED_APPENDS * GROUPS.size() + " appends replayed", problems);
    }

    private static void createAndDelete(Cli cli, String via) throws IOException, InterruptedException {
        cli.runSuccessfully("groups", "create", via, TIMEOUT, "--replicas=1", "deleted");
        cli.runSuccessfully("groups", "delete", via, TIMEOUT, "deleted");
    }

    /** Leaves the host killed, with its last appends only in the journal. */
    private static void appendAndLosePower(
            Sandbox sandbox, Build build, RunningHost running, Map<String, List<String>> acknowledged)
            throws IOException, InterruptedException {
        RunningHost host = running;
        Path markFile = host.data().resolve("journal/mark");
        for (int checkpoints = 0; checkpoints < MAX_CHECKPOINTS; checkpoints++) {
            byte[] markBefore = Files.readAllBytes(markFile);
            Map<Path, byte[]> segments = readSegments(host);
            for (int i = 0; i < JOURNALED_APPENDS; i++) {
                appendToEachGroup(host, acknowledged);
            }
            host.process().kill();
            boolean tookCheckpoint = !Arrays.equals(markBefore, Files.readAllBytes(markFile));
            if (!tookCheckpoint) {
                undoWrites(segments);
                return;
            }
            // The checkpoint has fsynced the segments, so a power loss could not undo these appends.
            host = RunningHost.launch(sandbox, build, host.data(), host.address(), ONE_SEGMENT);
            appendToEachGroup(host, acknowledged);
        }
        throw new IOException(host.process().describe("keeps taking checkpoints, which leave nothing to replay"));
    }

    /** Returns the content of each log segment, except those of the metadata group, which writes at any time. */
    private static Map<Path, byte[]> readSegments(RunningHost host) throws IOException {
        Map<Path, byte[]> segments = new HashMap<>();
        Path replicas = host.data().resolve("replicas");
        try (Stream<Path> files = Files.walk(replicas)) {
            for (Path file : files.toList()) {
                String replica = replicas.relativize(file).getName(0).toString();
                if (file.toString().endsWith(".log") && GROUPS.stream().anyMatch(replica::endsWith)) {
                    segments.put(file, Files.readAllBytes(file));
                }
            }
        }
        return segments;
    }

    private static void undoWrites(Map<Path, byte[]> segments) throws IOException {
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

    /** Appends one entry to each group, and records it under the group's name as a line of "index payload". */
    private static void appendToEachGroup(RunningHost host, Map<String, List<String>> acknowledged)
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
