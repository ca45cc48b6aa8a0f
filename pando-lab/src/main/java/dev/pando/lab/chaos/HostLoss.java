package dev.pando.lab.chaos;

import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.util.Random;

/**
 * Fault: kills a host and deletes its data. Either the host returns empty and a rebalance replaces its replicas, or it
 * stays dead and a drain moves them to a new host, after which the fleet forgets it.
 */
final class HostLoss implements Fault {
    private final HostCluster cluster;
    private final FaultEnvironment faultEnvironment;
    private final Victims victims;
    private final Random random;

    HostLoss(HostCluster cluster, FaultEnvironment faultEnvironment, Victims victims, Random random) {
        this.cluster = cluster;
        this.faultEnvironment = faultEnvironment;
        this.victims = victims;
        this.random = random;
    }

    @Override
    public FaultKind kind() {
        return FaultKind.REPLACE;
    }

    @Override
    public Injection inject() throws IOException, InterruptedException {
        MemberProcess lost = victims.one();
        lost.kill();
        lost.deleteData();
        if (random.nextBoolean()) {
            cluster.resume(lost);
            cluster.awaitLeaders();
            int steps = cluster.startRebalance().await().steps().size();
            return Injection.completed("deleted the data of host %s, restarted it and rebalanced in %d steps"
                    .formatted(Names.of(lost), steps));
        }
        MemberProcess added = cluster.add();
        cluster.awaitLeaders();
        int steps = cluster.startDrain(lost).await().steps().size();
        cluster.remove(lost);
        faultEnvironment.forget(lost);
        return Injection.completed("deleted the data of host %s, added host %s and drained the dead one in %d steps"
                .formatted(Names.of(lost), Names.of(added), steps));
    }
}
