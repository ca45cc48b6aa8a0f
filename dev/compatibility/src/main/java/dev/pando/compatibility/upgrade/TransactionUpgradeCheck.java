package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.TicketClient;
import dev.pando.compatibility.programs.TicketMember;
import java.io.IOException;
import java.util.List;

/**
 * Upgrades a cluster with transactional services on the heap, RocksDB and SQLite. While the protocol level is held,
 * each build joins from a snapshot of the other, and applies the other's migrations. The cluster is then rolled back,
 * and upgraded without the cap, so that its level may rise.
 *
 * <p>A client of each build stays connected throughout. Under each leader, all members and both clients submit
 * commands, errors and deadlines. Under the next leader, both clients retry those with their request keys, the
 * remaining deadlines expire, and every member must have the state that the outcomes imply.
 */
public final class TransactionUpgradeCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Cluster cluster = new Cluster(sandbox, release, current);
        String firstLevel = cluster.level();
        cluster.joinFromSnapshot(current);
        cluster.restartAndLead(0, current);
        cluster.joinFromSnapshot(release);
        cluster.migrateUnder(0, List.of(current, release, current));
        cluster.migrateUnder(1, List.of(current, release, release));
        cluster.restartAndLead(0, release);
        cluster.expectLevel(firstLevel);
        cluster.upgradeWithoutCap(current);
        return new Result(
                "2 joins from a snapshot, a rollback, "
                        + cluster.workload.outcomes().size() + " outcomes, from protocol level " + firstLevel + " to "
                        + cluster.level(),
                List.of());
    }

    private static final class Cluster {
        /** Each release of the application adds a script and a migration in Java. */
        private static final int MIGRATIONS_PER_RELEASE = 2;

        private final Sandbox sandbox;
        private final ServiceMembers members;
        private final TicketWorkload workload;

        private int maxLevel;
        private int lastMigration = MIGRATIONS_PER_RELEASE;

        Cluster(Sandbox sandbox, Build release, Build current) throws IOException, InterruptedException {
            this.sandbox = sandbox;
            this.maxLevel = sandbox.cli(release).highestProtocolLevel();
            this.members = new ServiceMembers(sandbox, TicketMember.class, "member");
            MemberProcess first = members.add(release, maxLevel, lastMigration);
            first.request("await-migration " + lastMigration);
            List<String> via = List.of(first.address());
            Child oldClient = sandbox.program(release, TicketClient.class, via);
            Child newClient = sandbox.program(current, TicketClient.class, via);
            this.workload = new TicketWorkload(members, List.of(oldClient, newClient));
            workload.write();
        }

        String level() throws IOException, InterruptedException {
            return members.get(0).request("level").get(0);
        }

        void expectLevel(String level) throws IOException, InterruptedException {
            members.expectOfAll("level", List.of(level));
        }

        /** Any member may serve the snapshot, so all of them must run the other build. */
        void joinFromSnapshot(Build build) throws IOException, InterruptedException {
            members.requestOfAll("compact");
            workload.writeThrough(members.get(0));
            MemberProcess joiner = members.add(build, maxLevel, lastMigration);
            joiner.expectReceivedSnapshot();
            lead(joiner);
        }

        /** The member starts from a snapshot of its previous build, and from the log after that snapshot. */
        void restartAndLead(int position, Build build) throws IOException, InterruptedException {
            members.get(position).request("compact");
            workload.writeThrough(members.get(0));
            lead(members.restart(position, build, maxLevel, lastMigration));
        }

        /** Rolls out new migrations with the given builds. The leader restarts first, so that it runs them. */
        void migrateUnder(int leader, List<Build> builds) throws IOException, InterruptedException {
            lastMigration += MIGRATIONS_PER_RELEASE;
            restartAndLead(leader, builds.get(leader));
            for (int position = 0; position < members.size(); position++) {
                if (position != leader) {
                    members.restart(position, builds.get(position), maxLevel, lastMigration);
                }
            }
            members.requestOfAll("await-migration " + lastMigration);
            workload.writeThrough(members.get(0));
        }

        /** The last restart replays effects from both sides of a rise of the level. */
        void upgradeWithoutCap(Build current) throws IOException, InterruptedException {
            maxLevel = sandbox.cli(current).highestProtocolLevel();
            for (int position = 0; position < members.size(); position++) {
                restartAndLead(position, current);
            }
            members.requestOfAll("await-level");
            workload.write();
            members.restart(0, current, maxLevel, lastMigration).request("lead");
            workload.verifyFromTheStart();
            members.expectOfAll("alarms", List.of("[]"));
        }

        private void lead(MemberProcess member) throws IOException, InterruptedException {
            member.request("lead");
            workload.verify();
            members.expectOfAll("alarms", List.of("[]"));
            workload.write();
        }
    }
}
