package dev.pando.compatibility.storage;

import static dev.pando.compatibility.harness.RunningMember.ANY_PORT;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Has release 0.1 add a map command to a raw log, and the current build bring that log back as a raw log. */
public final class MixedLogCheck implements Check {
    private static final String FLAG = "--accept-mixed-log";
    private static final String MAP_VALUE = "value-in-the-command";
    private static final int APPENDS_PER_START = 10;

    @Override
    public List<Build> select(List<Build> releases) {
        return List.of(releases.getFirst());
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        RunningMember member = RunningMember.launch(sandbox, release, sandbox.path("data"), ANY_PORT, List.of("start"));
        List<String> acknowledged = new ArrayList<>();
        append(member, acknowledged);

        member = restart(sandbox, release, member, "resume", "--map", "map");
        member.http().send("PUT", "/map/key", MAP_VALUE); // fails because the map is halted, but enters the log
        member.process().terminate();
        member.expectRejectedResume(sandbox, current, List.of(), FLAG);
        member.expectRejectedResume(sandbox, current, List.of("--map", "map"), FLAG);

        member = restart(sandbox, current, member, "resume", FLAG);
        append(member, acknowledged);

        member = restart(sandbox, current, member, "resume");
        append(member, acknowledged);
        List<String> read = member.readLog().stream()
                .filter(line -> !line.contains(MAP_VALUE))
                .toList();
        Optional<String> difference = Transcripts.difference(acknowledged, read);
        return new Result(
                acknowledged.size() + " acknowledged appends",
                difference.stream().toList());
    }

    private static RunningMember restart(Sandbox sandbox, Build build, RunningMember member, String... command)
            throws IOException, InterruptedException {
        member.process().terminate();
        return RunningMember.launch(sandbox, build, member.data(), member.address(), List.of(command));
    }

    private static void append(RunningMember member, List<String> acknowledged)
            throws IOException, InterruptedException {
        for (int i = 0; i < APPENDS_PER_START; i++) {
            String payload = "entry-" + acknowledged.size();
            JsonNode appended = member.http().postJson("/log", "{\"payload\": \"" + payload + "\"}");
            acknowledged.add(appended.required("index") + " " + payload);
        }
    }
}
