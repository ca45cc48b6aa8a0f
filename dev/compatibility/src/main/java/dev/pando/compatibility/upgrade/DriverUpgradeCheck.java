package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.programs.DriverMember;
import dev.pando.compatibility.programs.Requests;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Upgrades a cluster of applications on the JDBC driver. Each build joins from a checkpoint of the other. Under a leader
 * of each build, all members pay into one account at once, and each build takes the write lock from an idle transaction
 * of the other. The cluster is then upgraded, so that its protocol level may rise.
 *
 * <p>No two payments may have seen the same balance, and every member must have exactly the acknowledged payments.
 */
public final class DriverUpgradeCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        int releaseLevel = sandbox.cli(release).highestProtocolLevel();
        int currentLevel = sandbox.cli(current).highestProtocolLevel();
        Cluster cluster = new Cluster(sandbox, release, releaseLevel);
        ServiceMembers members = cluster.members;
        cluster.joinFromCheckpoint(current, releaseLevel);
        cluster.payUnder(members.restart(0, current, releaseLevel));
        cluster.joinFromCheckpoint(release, releaseLevel);
        members.restart(0, release, releaseLevel);
        members.restart(1, current, currentLevel); // the other members hold the level now
        String mixedLevel = cluster.level();
        for (MemberProcess leader : List.of(members.get(0), members.get(1))) {
            cluster.payUnder(leader);
            cluster.takeLock(/* holder= */ members.get(2), /* taker= */ members.get(1));
            cluster.takeLock(/* holder= */ members.get(1), /* taker= */ members.get(2));
        }
        cluster.payUnder(members.restart(0, current, currentLevel));
        cluster.payUnder(members.restart(2, current, currentLevel));
        members.requestOfAll("await-level");
        cluster.payUnder(members.get(1));
        return new Result(
                "2 joins from a checkpoint, " + cluster.payments.size() + " payments, from protocol level " + mixedLevel
                        + " to " + cluster.level(),
                List.of());
    }

    private static final class Cluster {
        /** Enough to fill a segment, so that a checkpoint lets a member compact its log. */
        private static final int PAYMENTS_PER_TURN = 30;

        private final ServiceMembers members;

        /** The line of each acknowledged payment, by the balance that it left. */
        private final NavigableMap<Long, String> payments = new TreeMap<>();

        Cluster(Sandbox sandbox, Build release, int maxLevel) throws IOException, InterruptedException {
            members = new ServiceMembers(sandbox, DriverMember.class, "member");
            members.add(release, maxLevel).request("create");
            pay(members.all());
        }

        String level() throws IOException, InterruptedException {
            return members.get(0).request("level").get(0);
        }

        /** Any member may serve the checkpoint, so all of them must run the other build. */
        void joinFromCheckpoint(Build build, int maxLevel) throws IOException, InterruptedException {
            members.requestOfAll("compact");
            pay(members.all());
            members.requestOfAll("compact");
            MemberProcess joiner = members.add(build, maxLevel);
            joiner.expectReceivedSnapshot();
            payUnder(joiner);
        }

        void payUnder(MemberProcess leader) throws IOException, InterruptedException {
            leader.request("lead");
            pay(members.all());
            verify();
        }

        void takeLock(MemberProcess holder, MemberProcess taker) throws IOException, InterruptedException {
            holder.request("hold");
            pay(List.of(taker));
            holder.request("roll-back");
            verify();
        }

        private void pay(List<MemberProcess> payers) throws IOException, InterruptedException {
            for (MemberProcess payer : payers) {
                payer.process().send("pay " + PAYMENTS_PER_TURN);
            }
            for (MemberProcess payer : payers) {
                for (String line : payer.process().linesBefore(Requests.DONE)) {
                    String earlier = payments.put(Json.parse(line).required(0).asLong(), line);
                    if (earlier != null) {
                        throw new IOException("Two payments left the same balance: " + earlier + " and " + line);
                    }
                }
            }
        }

        private void verify() throws IOException, InterruptedException {
            members.expectOfAll("dump", List.copyOf(payments.values()));
            members.expectOfAll("alarms", List.of("[]"));
        }
    }
}
