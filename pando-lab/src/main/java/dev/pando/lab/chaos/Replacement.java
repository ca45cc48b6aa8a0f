package dev.pando.lab.chaos;

import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import java.io.IOException;

/** Fault: kills a member, deletes its data and replaces it with a new member. */
final class Replacement implements Fault {
    private final Cluster cluster;
    private final FaultEnvironment faultEnvironment;
    private final Victims victims;

    Replacement(Cluster cluster, FaultEnvironment faultEnvironment, Victims victims) {
        this.cluster = cluster;
        this.faultEnvironment = faultEnvironment;
        this.victims = victims;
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
        MemberProcess replacement = cluster.replace(lost);
        faultEnvironment.forget(lost);
        return Injection.completed("deleted the data of member %s and replaced it with member %s"
                .formatted(Names.of(lost), Names.of(replacement)));
    }
}
