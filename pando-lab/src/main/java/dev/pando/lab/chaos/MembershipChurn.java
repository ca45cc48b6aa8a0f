package dev.pando.lab.chaos;

import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import java.io.IOException;

/** Fault: a member joins, then a random member leaves, possibly the leader. */
final class MembershipChurn implements Fault {
    private final Cluster cluster;
    private final FaultEnvironment faultEnvironment;
    private final Victims victims;

    MembershipChurn(Cluster cluster, FaultEnvironment faultEnvironment, Victims victims) {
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
        MemberProcess joined = cluster.join();
        MemberProcess leaving = victims.one();
        cluster.leave(leaving);
        faultEnvironment.forget(leaving);
        return Injection.completed(
                "member %s joined and member %s left".formatted(Names.of(joined), Names.of(leaving)));
    }
}
