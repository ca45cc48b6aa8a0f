package dev.pando.cli.lab.demo;

import dev.pando.cli.lab.process.MemberProcess;
import java.io.IOException;

/**
 * The rolling-restart scenario: stops each member in turn, alternating between SIGKILL and graceful shutdown, and
 * restarts it once the others are serving without it.
 */
final class RollingRestart implements Rounds {
    private final ScenarioDriver operator;
    private boolean isKillNext = true;

    RollingRestart(ScenarioDriver operator) {
        this.operator = operator;
    }

    @Override
    public void run(int number) throws IOException, InterruptedException {
        for (MemberProcess member : operator.cluster().members()) {
            if (isKillNext) {
                operator.kill(member);
                operator.narrator().say("%s killed", member);
                operator.awaitService();
            } else {
                operator.close(member);
                operator.narrator().say("%s shut down gracefully", member);
            }
            isKillNext = !isKillNext;
            operator.awaitSenders();
            operator.resume(member);
            operator.awaitAllVoters();
        }
        operator.compareLogs();
    }
}
