package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import java.io.IOException;

/** Fault: gracefully shuts down and restarts each member in turn, as in an upgrade. */
final class RollingRestart implements Fault {
    private final Processes cluster;

    RollingRestart(Processes cluster) {
        this.cluster = cluster;
    }

    @Override
    public FaultKind kind() {
        return FaultKind.RESTART;
    }

    @Override
    public Injection inject() throws IOException, InterruptedException {
        for (MemberProcess member : cluster.members()) {
            int exitCode = member.shutDown(Processes.TIMEOUT);
            if (exitCode != 0) {
                throw member.failure("was shut down but exited with code " + exitCode);
            }
            cluster.resume(member);
        }
        return Injection.completed("restarted all members in turn");
    }
}
