package dev.pando.compatibility.mistakes;

import static dev.pando.compatibility.harness.RunningMember.ANY_PORT;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;

/**
 * Has a member of the current build join the release's map cluster without {@code --map}. The release admits it, so it
 * must find the mismatch itself, in the log or in a snapshot. The cluster has one voter: a dead second one would stop it.
 */
public final class MismatchedJoinCheck implements Check {
    /** Large enough that a snapshot follows each put, so that no command is left after the snapshot. */
    private static final String LARGE_VALUE = "v".repeat(20_000);

    private static final int MAX_PUTS = 500;

    @Override
    public boolean appliesTo(Build release) {
        return release.isFirstRelease();
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        List<String> start = List.of("start", "--map", "map", "--compact-after", "8KiB");
        RunningMember leader = RunningMember.launch(sandbox, release, sandbox.path("leader"), ANY_PORT, start);
        put(leader, "first");
        expectFailedJoin(sandbox, current, leader, "from-log");

        for (int puts = 0; leader.http().status("/log?from=1&limit=1") == 200; puts++) {
            if (puts == MAX_PUTS) {
                throw new IOException(leader.process().describe("did not compact its log in " + puts + " puts"));
            }
            put(leader, LARGE_VALUE);
        }
        expectFailedJoin(sandbox, current, leader, "from-snapshot");
        return new Result("2 failed joins", List.of());
    }

    private static void expectFailedJoin(Sandbox sandbox, Build build, RunningMember leader, String name)
            throws IOException, InterruptedException {
        List<String> join = List.of("join", "--via", leader.address());
        RunningMember.expectRejection(sandbox, build, sandbox.path(name), ANY_PORT, join, "--map");
        for (JsonNode member : leader.http().getJson("/status").required("members")) {
            boolean isLeader = member.required("id").asText().equals(leader.id());
            if (!isLeader && !member.required("role").asText().equals("learner")) {
                throw new IOException("The failed join " + name + " left a member behind: " + member);
            }
        }
        put(leader, name);
    }

    private static void put(RunningMember leader, String value) throws IOException, InterruptedException {
        HttpResponse<String> response = leader.http().send("PUT", "/map/key", value);
        if (response.statusCode() / 100 != 2) {
            throw new IOException(leader.process().describe("failed a put with " + response.body()));
        }
    }
}
