package dev.pando.compatibility.upgrade;

import static dev.pando.compatibility.harness.RunningMember.ANY_PORT;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;

/**
 * Raises the maximum entry size while it upgrades the release's cluster. The release's members must stay connected.
 * Afterwards the release's client reads a large entry from a member with the default limit, and one member is rolled
 * back.
 */
public final class RollingOptionsCheck implements Check {
    private static final List<String> DEFAULT_LIMIT = List.of("resume");
    private static final List<String> RAISED_LIMIT = List.of("resume", "--max-entry", "16MiB");

    /** More than a frame holds under the default limit. */
    private static final String LARGE = "x".repeat(12 << 20);

    /** With the same letter, the search for {@link #LARGE} in the log would take quadratic time. */
    private static final String JUST_ABOVE_DEFAULT = "y".repeat((1 << 20) + 1);

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        RunningMember a = RunningMember.launch(sandbox, release, sandbox.path("a"), ANY_PORT, List.of("start"));
        List<String> join = List.of("join", "--via", a.address());
        RunningMember b = RunningMember.launch(sandbox, release, sandbox.path("b"), ANY_PORT, join);
        RunningMember c = RunningMember.launch(sandbox, release, sandbox.path("c"), ANY_PORT, join);

        c = restart(sandbox, c, current, RAISED_LIMIT);
        expectStatus(c, JUST_ABOVE_DEFAULT, 200);
        transferLeadership(sandbox, release, c);
        expectStatus(a, "under the upgraded leader", 200);
        expectStatus(c, JUST_ABOVE_DEFAULT, 200);

        b = restart(sandbox, b, current, DEFAULT_LIMIT);
        a = restart(sandbox, a, current, DEFAULT_LIMIT);
        // A member learns of an upgrade when it reconnects. Forwarding an append to the leader waits for that.
        for (RunningMember upgraded : List.of(a, b)) {
            transferLeadership(sandbox, current, upgraded);
            expectStatus(c, "forwarded to an upgraded member", 200);
        }
        transferLeadership(sandbox, current, c);
        expectStatus(c, LARGE, 200);
        expectStatus(b, JUST_ABOVE_DEFAULT, 413);
        String log = sandbox.cli(release).runSuccessfully("tail", "--via", b.address(), "--from", "1");
        if (!log.contains(LARGE)) {
            throw new IOException("The client of " + release.name() + " did not read the large entry.");
        }

        a = restart(sandbox, a, release, RAISED_LIMIT);
        transferLeadership(sandbox, release, a);
        expectStatus(b, "under the rolled back leader", 200);
        return new Result("4 restarts", List.of());
    }

    /** Returns once the restarted member has appended an entry. */
    private static RunningMember restart(Sandbox sandbox, RunningMember member, Build build, List<String> command)
            throws IOException, InterruptedException {
        member.process().terminate();
        RunningMember restarted = RunningMember.launch(sandbox, build, member.data(), member.address(), command);
        expectStatus(restarted, "after a restart", 200);
        return restarted;
    }

    private static void transferLeadership(Sandbox sandbox, Build build, RunningMember target)
            throws IOException, InterruptedException {
        sandbox.cli(build).runSuccessfully("transfer", target.address(), "--via", target.address());
    }

    private static void expectStatus(RunningMember member, String payload, int status)
            throws IOException, InterruptedException {
        HttpResponse<String> response =
                member.http().send("POST", "/log", payload, "Content-Type", "application/octet-stream");
        if (response.statusCode() != status) {
            String what = "responded to an append of " + payload.length() + " bytes with " + response.statusCode()
                    + " instead of " + status + ": " + response.body();
            throw new IOException(member.process().describe(what));
        }
    }
}
