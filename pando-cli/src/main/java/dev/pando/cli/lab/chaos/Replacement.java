package dev.pando.cli.lab.chaos;

import dev.pando.cli.lab.process.Cluster;
import dev.pando.cli.lab.process.MemberProcess;
import java.io.IOException;

/** Fault: kills a member, deletes its data and replaces it with a new member. */
final class Replacement implements Fault {
    private final Cluster cluster;
    private final FaultEnvironment surroundings;
    private final Victims victims;

    Replacement(Cluster cluster, FaultEnvironment surroundings, Victims victims) {
        this.cluster = cluster;
        this.surroundings = surroundings;
        this.victims = victims;
    }

    @Override
    public FaultKind kind() {
        return FaultKind.REPLACE;
    }

    @Override
    public Harm inflict() throws IOException, InterruptedException {
        MemberProcess lost = victims.one();
        lost.kill();
        lost.deleteData();
        MemberProcess replacement = cluster.replace(lost);
        surroundings.forget(lost);
        return Harm.past("deleted the data of member %s and replaced it with member %s".formatted(Names.of(lost), Names.of(replacement)));
    }
}
