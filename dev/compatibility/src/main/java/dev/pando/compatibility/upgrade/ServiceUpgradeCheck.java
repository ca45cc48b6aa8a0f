package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.ServiceMember;
import dev.pando.core.feature.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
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
    public boolean appliesTo(Build release) {
        return release.isAtLeast("0.5");
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        int heldLevel = sandbox.cli(release).highestProtocolLevel();
        Cluster cluster = new Cluster(sandbox, release, heldLevel);
        cluster.joinFromSnapshot(current);
        cluster.rollTo(current);
        cluster.joinFromSnapshot(release);
        if (heldLevel < FeatureLevel.SERVICE_OUTCOMES) {
            cluster.haltAndSkip();
        }
        cluster.rollTo(release);
        cluster.raiseLevel(current);
        return new Result(
                "2 joins from a snapshot, a rollback, " + cluster.expected.size() + " outcomes and items", List.of());
    }

    private static final class Cluster {
        private final Sandbox sandbox;
        private final int heldLevel;
        private final MemberProcess reference;
        private final List<MemberProcess> members = new ArrayList<>();

        private int lastRound = -1;

        /** The outcomes of all rounds so far, and the state after them. */
        private List<String> expected = List.of();

        Cluster(Sandbox sandbox, Build release, int heldLevel) throws IOException, InterruptedException {
            this.sandbox = sandbox;
            this.heldLevel = heldLevel;
            this.reference = launch(release, heldLevel, "start", "reference", RunningMember.ANY_PORT);
            members.add(launch(release, heldLevel, "start", "member-0", RunningMember.ANY_PORT));
            writeThrough(members.get(0));
        }

        /** Any member may serve the snapshot, so all of them must run the other build. */
        void joinFromSnapshot(Build build) throws IOException, InterruptedException {
            MemberProcess contact = members.get(0);
            requestOfAll("compact");
            writeThrough(contact);

            String name = "member-" + members.size();
            MemberProcess joiner = launch(build, heldLevel, "join", name, RunningMember.ANY_PORT, contact.address());
            members.add(joiner);
            joiner.expectReceivedSnapshot();
            writeThrough(joiner);
        }

        /** A failed batch halts release 0.5. It can be skipped only if it halts the current build too. */
        void haltAndSkip() throws IOException, InterruptedException {
            MemberProcess caller = members.get(0);
            caller.request("fail-batch");
            requestOfAll("await-halt");
            caller.request("skip");
            requestOfAll("await-running");
            writeThrough(caller);
        }

        /** Restarts each member from a snapshot of its previous build, and from the log after that snapshot. */
        void rollTo(Build build) throws IOException, InterruptedException {
            requestOfAll("compact");
            writeThrough(members.get(0));
            for (int i = 0; i < members.size(); i++) {
                MemberProcess restarted = restart(i, build, heldLevel);
                restarted.request("lead");
                writeThrough(restarted);
            }
            expectOfAll("health", List.of("level " + heldLevel, "alarms []"));
        }

        /** New commands may now have other outcomes. The last restart replays commands from both sides of the rise. */
        void raiseLevel(Build current) throws IOException, InterruptedException {
            int highestLevel = sandbox.cli(current).highestProtocolLevel();
            for (int i = 0; i < members.size(); i++) {
                restart(i, current, highestLevel);
            }
            requestOfAll("await-level");
            expectOfAll(allRounds(), expected);

            lastRound++;
            expected = members.get(0).request(allRounds());
            restart(0, current, highestLevel);
            expectOfAll(allRounds(), expected);
            expectOfAll("health", List.of("level " + FeatureLevel.SERVICE_OUTCOMES, "alarms []"));
        }

        private void writeThrough(MemberProcess writer) throws IOException, InterruptedException {
            lastRound++;
            expected = reference.request(allRounds());
            writer.expect(allRounds(), expected);
            expectOfAll(allRounds(), expected);
        }

        private String allRounds() {
            return "submit-up-to " + lastRound;
        }

        private void requestOfAll(String request) throws IOException, InterruptedException {
            for (MemberProcess member : members) {
                member.request(request);
            }
        }

        private void expectOfAll(String request, List<String> response) throws IOException, InterruptedException {
            for (MemberProcess member : members) {
                member.expect(request, response);
            }
        }

        private MemberProcess restart(int position, Build build, int level) throws IOException, InterruptedException {
            MemberProcess member = members.get(position);
            member.process().finishSuccessfully();
            MemberProcess restarted = launch(build, level, "resume", member.name(), member.address());
            members.set(position, restarted);
            return restarted;
        }

        private MemberProcess launch(Build build, int level, String action, String name, String... addresses)
                throws IOException, InterruptedException {
            List<String> arguments = new ArrayList<>(
                    List.of(Integer.toString(level), action, sandbox.path(name).toString()));
            arguments.addAll(List.of(addresses));
            MemberProcess member = MemberProcess.await(name, sandbox.program(build, ServiceMember.class, arguments));
            member.request("await-ready");
            return member;
        }
    }
}
