package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import java.io.IOException;

/** Fault: gracefully shuts down and restarts each member in turn, as in an upgrade. */
record RollingRestart(Processes cluster) implements Fault {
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
