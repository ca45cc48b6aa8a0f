package dev.pando.lab.chaos;

import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import java.io.IOException;
import java.util.Locale;
import java.util.Random;

/**
 * A fault of {@code pando chaos} that exchanges a process for a new one, either gracefully
 * ({@link FaultKind#MEMBERSHIP}) or after killing it and deleting its data ({@link FaultKind#REPLACE}).
 *
 * <p>The processes are either the members of one Raft cluster, or hosts, each of which runs replicas of several shards.
 * On hosts, a rebalance spreads the replicas evenly, and a drain moves all replicas off one host.
 */
record MembershipChurn(
        FaultKind kind, Processes processes, FaultEnvironment faultEnvironment, Victims victims, Random random)
        implements Fault {

    @Override
    public Injection inject() throws IOException, InterruptedException {
        if (processes instanceof HostCluster hosts) {
            if (kind == FaultKind.REPLACE) {
                return replaceHost(hosts);
            }
            return addAndDrain(hosts);
        }
        Cluster members = (Cluster) processes;
        if (kind == FaultKind.REPLACE) {
            return replaceMember(members);
        }
        return joinAndLeave(members);
    }

    /** A full member or a witness joins, then a random member of that kind leaves, possibly the leader. */
    private Injection joinAndLeave(Cluster cluster) throws IOException, InterruptedException {
        boolean isWitness = cluster.isWitness(victims.one());
        MemberProcess joined;
        if (isWitness) {
            joined = cluster.joinWitness();
        } else {
            joined = cluster.join();
        }
        MemberProcess leaving = victims.all().stream()
                .filter(member -> cluster.isWitness(member) == isWitness)
                .findFirst()
                .orElseThrow();
        cluster.leave(leaving);
        faultEnvironment.forget(leaving);
        return Injection.completed(
                "member %s joined and member %s left".formatted(Names.of(joined), Names.of(leaving)));
    }

    /** Replaces a lost member with a new one. */
    private Injection replaceMember(Cluster cluster) throws IOException, InterruptedException {
        MemberProcess lost = loseOne();
        MemberProcess replacement = cluster.replace(lost);
        faultEnvironment.forget(lost);
        return Injection.completed("deleted the data of member %s and replaced it with member %s"
                .formatted(Names.of(lost), Names.of(replacement)));
    }

    /** A host is added and receives its share of the shards, then a random host is drained and shut down. */
    private Injection addAndDrain(HostCluster cluster) throws IOException, InterruptedException {
        MemberProcess added = cluster.add();
        int rebalanceSteps = cluster.startRebalance().await().steps().size();
        MemberProcess leaving = victims.one();
        int drainSteps = cluster.startDrain(leaving).await().steps().size();
        cluster.retire(leaving);
        faultEnvironment.forget(leaving);
        return Injection.completed(String.format(
                Locale.ROOT,
                "added host %s and rebalanced in %d steps, then drained host %s in %d",
                Names.of(added),
                rebalanceSteps,
                Names.of(leaving),
                drainSteps));
    }

    /**
     * A lost host either returns empty and a rebalance replaces its replicas, or it stays dead and a drain moves them
     * to a new host, after which the fleet forgets it.
     */
    private Injection replaceHost(HostCluster cluster) throws IOException, InterruptedException {
        MemberProcess lost = loseOne();
        boolean returnsEmpty = random.nextBoolean();
        if (returnsEmpty) {
            cluster.resume(lost);
            cluster.awaitLeaders();
            int steps = cluster.startRebalance().await().steps().size();
            return Injection.completed(String.format(
                    Locale.ROOT,
                    "deleted the data of host %s, restarted it and rebalanced in %d steps",
                    Names.of(lost),
                    steps));
        }
        MemberProcess added = cluster.add();
        cluster.awaitLeaders();
        int steps = cluster.startDrain(lost).await().steps().size();
        cluster.remove(lost);
        faultEnvironment.forget(lost);
        return Injection.completed(String.format(
                Locale.ROOT,
                "deleted the data of host %s, added host %s and drained the dead one in %d steps",
                Names.of(lost),
                Names.of(added),
                steps));
    }

    private MemberProcess loseOne() throws IOException, InterruptedException {
        MemberProcess lost = victims.one();
        lost.kill();
        lost.deleteData();
        return lost;
    }
}
