package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import java.io.IOException;

/** Fault: rotates the certificate authority and all certificates while the cluster keeps running. */
record CaRotation(Processes cluster, Certificates certificates) implements Fault {
    @Override
    public Injection inject() throws IOException, InterruptedException {
        certificates.replaceAuthority(this::triggerReload);
        return Injection.completed("rotated the certificate authority");
    }

    /** Connects to each member, because a new connection makes it check its certificate files for changes. */
    private void triggerReload() {
        for (MemberProcess member : cluster.members()) {
            cluster.connectTo(member).close();
        }
    }
}
