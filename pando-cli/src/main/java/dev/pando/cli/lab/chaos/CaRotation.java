package dev.pando.cli.lab.chaos;

import dev.pando.cli.lab.process.Cluster;
import dev.pando.cli.lab.process.MemberProcess;
import java.io.IOException;

/** The authority that has signed all certificates is replaced while everybody goes on. */
final class CaRotation implements Fault {
    private final Cluster cluster;
    private final Certificates certificates;

    CaRotation(Cluster cluster, Certificates certificates) {
        this.cluster = cluster;
        this.certificates = certificates;
    }

    @Override
    public FaultKind kind() {
        return FaultKind.AUTHORITY;
    }

    @Override
    public Harm inflict() throws IOException, InterruptedException {
        certificates.replaceAuthority(this::knock);
        return Harm.past("replaced the authority of all certificates");
    }

    /** Who is connected to looks at its files. */
    private void knock() {
        for (MemberProcess member : cluster.members()) {
            cluster.connectTo(member).close();
        }
    }
}
