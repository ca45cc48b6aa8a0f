package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.VersionMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Rolls out a state machine's version 2 to members of both builds, with the protocol level held. Each command records
 * the active version and a random number, and all members must end with the same records.
 *
 * <p>The release's leader activates the version. A new member of each build then starts from a snapshot of the other
 * build, from which it must take the version and the random seed.
 */
public final class VersionUpgradeCheck implements Check {
    private static final int MEMBERS = 3;

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Rollout rollout = new Rollout(sandbox, sandbox.cli(release).highestProtocolLevel());
        for (int i = 0; i < MEMBERS; i++) {
            rollout.add(release, /* version= */ 1);
        }
        rollout.request(0, VersionMember.AWAIT_VERSION);
        rollout.writeThroughAll(/* activeVersion= */ 1);

        rollout.restart(0, release, /* version= */ 2);
        rollout.restart(1, current, /* version= */ 2);
        rollout.request(1, VersionMember.LEAD_AND_COMPACT);
        rollout.writeThroughAll(/* activeVersion= */ 1);
        rollout.request(0, VersionMember.LEAD_AND_COMPACT);
        rollout.restart(2, current, /* version= */ 2);
        rollout.request(2, VersionMember.AWAIT_VERSION);
        rollout.writeThroughAll(/* activeVersion= */ 2);

        rollout.request(0, VersionMember.LEAD_AND_COMPACT);
        rollout.add(current, /* version= */ 2);
        rollout.request(1, VersionMember.LEAD_AND_COMPACT);
        rollout.add(release, /* version= */ 2);
        rollout.writeThroughAll(/* activeVersion= */ 2);

        rollout.restart(0, current, /* version= */ 2);
        rollout.writeThroughAll(/* activeVersion= */ 2);
        return rollout.compare();
    }

    /** The members, by position, and the commands that they have acknowledged. */
    private static final class Rollout {
        /** Enough to fill a segment, so that a compaction deletes the start of the log. */
        private static final int WRITES_PER_MEMBER = 30;

        private final Sandbox sandbox;
        private final int protocolLevel;
        private final List<Child> members = new ArrayList<>();
        private final List<String> addresses = new ArrayList<>();
        private final List<String> acknowledged = new ArrayList<>();

        Rollout(Sandbox sandbox, int protocolLevel) {
            this.sandbox = sandbox;
            this.protocolLevel = protocolLevel;
        }

        void add(Build build, int version) throws IOException, InterruptedException {
            String action = members.isEmpty() ? "start" : "join";
            Child member = launch(members.size(), build, version, action, RunningMember.ANY_PORT);
            String address = member.line();
            members.add(member);
            addresses.add(address);
        }

        void restart(int position, Build build, int version) throws IOException, InterruptedException {
            members.get(position).finishSuccessfully();
            Child member = launch(position, build, version, "resume", addresses.get(position));
            members.set(position, member);
            member.line(); // the member prints its address once it has resumed
        }

        private Child launch(int position, Build build, int version, String action, String listen) throws IOException {
            String data = sandbox.path("member-" + position).toString();
            List<String> arguments = new ArrayList<>(
                    List.of(Integer.toString(version), Integer.toString(protocolLevel), action, data, listen));
            arguments.addAll(addresses);
            return sandbox.program(build, VersionMember.class, arguments);
        }

        String request(int position, String request) throws IOException, InterruptedException {
            Child member = members.get(position);
            member.send(request);
            return member.line();
        }

        void writeThroughAll(int activeVersion) throws IOException, InterruptedException {
            for (int i = 0; i < WRITES_PER_MEMBER * members.size(); i++) {
                int position = i % members.size();
                String id = request(position, VersionMember.WRITE);
                if (!id.startsWith("version " + activeVersion + ":")) {
                    throw new IOException(
                            members.get(position).describe("returned '" + id + "' at version " + activeVersion));
                }
                acknowledged.add(id);
            }
        }

        Result compare() throws IOException, InterruptedException {
            List<String> problems = new ArrayList<>();
            for (int i = 0; i < members.size(); i++) {
                String name = "member-" + i;
                List<String> read = List.of(request(i, VersionMember.READ).split(VersionMember.SEPARATOR));
                Transcripts.difference(acknowledged, read)
                        .ifPresent(difference -> problems.add(name + ": " + difference));
            }
            return new Result(acknowledged.size() + " commands on " + members.size() + " members", problems);
        }
    }
}
