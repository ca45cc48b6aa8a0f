package dev.pando.lab.chaos;

import dev.pando.lab.process.Crashes;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Fault: kills some members with SIGKILL, and sometimes kills one again while it is restarting. */
record Kill(Processes cluster, Victims victims, Random random) implements Fault {
    private static final int SECOND_KILL_PERCENT = 25;

    @Override
    public Injection inject() throws IOException, InterruptedException {
        List<MemberProcess> killed = List.copyOf(victims.some());
        boolean killsAgain = random.nextInt(100) < SECOND_KILL_PERCENT;
        Crashes crashes = new Crashes(cluster, random, Thread::sleep);
        crashes.kill(killed);
        return new Injection(
                "killed " + Names.of(killed), Set.copyOf(killed), () -> crashes.restart(killed, killsAgain));
    }
}
