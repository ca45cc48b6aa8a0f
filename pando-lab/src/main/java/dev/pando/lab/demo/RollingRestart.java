package dev.pando.lab.demo;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;

/**
 * The rolling-restart scenario: stops each member in turn, alternating between SIGKILL and graceful shutdown, and
 * restarts it once the others are serving without it.
 */
final class RollingRestart implements Rounds {
    private final ScenarioDriver driver;
    private boolean isKillNext = true;

    RollingRestart(ScenarioDriver driver) {
        this.driver = driver;
    }

    @Override
    public void run(int number) throws IOException, InterruptedException {
        for (MemberProcess member : driver.cluster().members()) {
            if (isKillNext) {
                driver.kill(member);
                driver.progressLog().print("%s killed", member);
                driver.awaitService();
            } else {
                driver.close(member);
                driver.progressLog().print("%s shut down gracefully", member);
            }
            isKillNext = !isKillNext;
            driver.awaitSenders();
            driver.cluster().resume(member);
            driver.awaitAllVoters();
        }
        driver.compareLogs();
    }
}
