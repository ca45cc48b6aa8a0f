package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.ServiceMember;
import java.io.IOException;
import java.util.List;

/**
 * Upgrades a cluster with services on the heap, RocksDB and SQLite. While the protocol level is held, each build joins
 * from a snapshot of the other, and the members are upgraded and rolled back. The last upgrade lets the level rise.
 *
 * <p>After each step, one member submits new commands, and all members repeat every request key. Until the level rises,
 * their outcomes and states must equal those of a lone member of the release that receives the same commands.
 */
public final class ServiceUpgradeCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        int heldLevel = sandbox.cli(release).highestProtocolLevel();
        Cluster cluster = new Cluster(sandbox, release, heldLevel);
        cluster.joinFromSnapshot(current);
        cluster.rollTo(current);
        cluster.joinFromSnapshot(release);
        cluster.rollTo(release);
        cluster.raiseLevel(current);
        return new Result(
                "2 joins from a snapshot, a rollback, " + cluster.expected.size() + " outcomes and items", List.of());
    }

    private static final class Cluster {
        private final Sandbox sandbox;
        private final int heldLevel;
        private final MemberProcess reference;
        private final ServiceMembers members;

        private int lastRound = -1;

        /** The outcomes of all rounds so far, and the state after them. */
        private List<String> expected = List.of();

        Cluster(Sandbox sandbox, Build release, int heldLevel) throws IOException, InterruptedException {
            this.sandbox = sandbox;
            this.heldLevel = heldLevel;
            this.reference = new ServiceMembers(sandbox, ServiceMember.class, "reference").add(release, heldLevel);
            this.members = new ServiceMembers(sandbox, ServiceMember.class, "member");
            writeThrough(members.add(release, heldLevel));
        }

        /** Any member may serve the snapshot, so all of them must run the other build. */
        void joinFromSnapshot(Build build) throws IOException, InterruptedException {
            members.requestOfAll("compact");
            writeThrough(members.get(0));

            MemberProcess joiner = members.add(build, heldLevel);
            joiner.expectReceivedSnapshot();
            writeThrough(joiner);
        }

        /** Restarts each member from a snapshot of its previous build, and from the log after that snapshot. */
        void rollTo(Build build) throws IOException, InterruptedException {
            members.requestOfAll("compact");
            writeThrough(members.get(0));
            for (int i = 0; i < members.size(); i++) {
                MemberProcess restarted = members.restart(i, build, heldLevel);
                restarted.request("lead");
                writeThrough(restarted);
            }
            members.expectOfAll("level", List.of(Integer.toString(heldLevel)));
            members.expectOfAll("alarms", List.of("[]"));
        }

        /** New commands may now have other outcomes. The last restart replays commands from both sides of the rise. */
        void raiseLevel(Build current) throws IOException, InterruptedException {
            int highestLevel = sandbox.cli(current).highestProtocolLevel();
            for (int i = 0; i < members.size(); i++) {
                members.restart(i, current, highestLevel);
            }
            members.requestOfAll("await-level");
            members.expectOfAll(allRounds(), expected);

            lastRound++;
            expected = members.get(0).request(allRounds());
            members.restart(0, current, highestLevel);
            members.expectOfAll(allRounds(), expected);
            members.expectOfAll("alarms", List.of("[]"));
        }

        private void writeThrough(MemberProcess writer) throws IOException, InterruptedException {
            lastRound++;
            expected = reference.request(allRounds());
            writer.expect(allRounds(), expected);
            members.expectOfAll(allRounds(), expected);
        }

        private String allRounds() {
            return "submit-up-to " + lastRound;
        }
    }
}
