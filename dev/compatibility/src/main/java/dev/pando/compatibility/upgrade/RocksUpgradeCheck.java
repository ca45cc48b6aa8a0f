package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.RocksMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Grows a cluster with state in RocksDB, so that each build joins from a checkpoint of the other. The last member is
 * then upgraded and rolled back. The first member runs the release throughout, and submits all commands.
 */
public final class RocksUpgradeCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        MemberProcess first = launch(sandbox, release, "start", "first", RunningMember.ANY_PORT);
        MemberProcess second = joinFromCheckpoint(sandbox, current, "second", first, List.of(first));
        // The leader names its only follower as the source of the checkpoint.
        MemberProcess third = joinFromCheckpoint(sandbox, release, "third", first, List.of(first, second));
        second.request("lead");

        int items = 0;
        for (Build build : List.of(current, release)) {
            third.request("compact");
            third.process().finishSuccessfully();
            first.request("write");
            third = launch(sandbox, build, "resume", third.name(), third.address());
            items = writeAndCompare(List.of(first, second, third));
        }
        return new Result("2 joins from a checkpoint, " + items + " stored items", List.of());
    }

    /**
     * Adds a member, and checks that it receives a checkpoint. All members compact their logs first, so that none of
     * them can send the joiner the start of the log.
     */
    private static MemberProcess joinFromCheckpoint(
            Sandbox sandbox, Build build, String name, MemberProcess leader, List<MemberProcess> members)
            throws IOException, InterruptedException {
        writeAndCompare(members);
        for (MemberProcess member : members) {
            member.request("compact");
        }
        members.get(0).request("write");
        MemberProcess joiner = launch(sandbox, build, "join", name, RunningMember.ANY_PORT, leader.address());
        writeAndCompare(Stream.concat(members.stream(), Stream.of(joiner)).toList());
        joiner.expectReceivedSnapshot();
        return joiner;
    }

    /** Writes through the first member, and fails unless each member then has exactly what was acknowledged. */
    private static int writeAndCompare(List<MemberProcess> members) throws IOException, InterruptedException {
        List<String> acknowledged = members.get(0).request("write");
        for (MemberProcess member : members) {
            member.expect("read", acknowledged);
        }
        return acknowledged.size();
    }

    private static MemberProcess launch(Sandbox sandbox, Build build, String action, String name, String... addresses)
            throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of(action, sandbox.path(name).toString()));
        arguments.addAll(List.of(addresses));
        return MemberProcess.await(name, sandbox.program(build, RocksMember.class, arguments));
    }
}
