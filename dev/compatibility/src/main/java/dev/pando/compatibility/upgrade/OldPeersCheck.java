package dev.pando.compatibility.upgrade;

import static dev.pando.compatibility.harness.RunningMember.ANY_PORT;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects a member and a client of the newest unsupported release to a member of the current build. Each must fail
 * with an error that names the release to upgrade through, and the cluster must keep its single member.
 */
public final class OldPeersCheck implements Check {
    private static final String TOO_OLD = "0.6";
    private static final String REMEDY = "0.7";

    @Override
    public List<Build> select(List<Build> releases) {
        return releases.stream()
                .filter(release -> release.name().equals(TOO_OLD))
                .toList();
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        RunningMember member = RunningMember.launch(sandbox, current, sandbox.path("new"), ANY_PORT, List.of("start"));
        String via = "--via=" + member.address();
        Child joiner = sandbox.pando(
                release, List.of("join", via, "--data=" + sandbox.path("old"), "--listen=" + ANY_PORT, "--json"));
        Child client = sandbox.pando(release, List.of("status", via));

        List<String> problems = new ArrayList<>();
        for (Child peer : List.of(joiner, client)) {
            String error = peer.awaitFailure();
            // The space keeps an address such as 127.0.0.7 from matching.
            if (!error.contains(" " + REMEDY)) {
                problems.add(peer.describe("failed without naming release " + REMEDY));
            }
        }
        int members = member.http().getJson("/status").required("members").size();
        if (members != 1) {
            problems.add("the cluster has " + members + " members");
        }
        return new Result("a member and a client", problems);
    }
}
