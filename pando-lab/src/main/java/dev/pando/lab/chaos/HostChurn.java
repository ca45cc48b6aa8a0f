package dev.pando.lab.chaos;

import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.MemberProcess;
import java.io.IOException;

/** Fault: a host is added and receives its share of the shards, then a random host is drained and shut down. */
final class HostChurn implements Fault {
    private final HostCluster cluster;
    private final FaultEnvironment faultEnvironment;
    private final Victims victims;

    HostChurn(HostCluster cluster, FaultEnvironment faultEnvironment, Victims victims) {
        this.cluster = cluster;
        this.faultEnvironment = faultEnvironment;
        this.victims = victims;
    }

    @Override
    public FaultKind kind() {
        return FaultKind.MEMBERSHIP;
    }

    @Override
    public Injection inject() throws IOException, InterruptedException {
        MemberProcess added = cluster.add();
        int rebalanceSteps = cluster.startRebalance().await().steps().size();
        MemberProcess leaving = victims.one();
        int drainSteps = cluster.startDrain(leaving).await().steps().size();
        cluster.retire(leaving);
        faultEnvironment.forget(leaving);
        return Injection.completed("added host %s and rebalanced in %d steps, then drained host %s in %d"
                .formatted(Names.of(added), rebalanceSteps, Names.of(leaving), drainSteps));
    }
}
