package dev.pando.lab.demo;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * The one-two-one scenario: each round grows the cluster from one member (the seed) to two and shrinks it back, and
 * kills and restarts the joiner or the seed at some step. With two voters, every commit needs both.
 */
final class OneTwoOne implements Rounds {
    private final ScenarioDriver driver;
    private final Supplier<PlannedKill> kills;

    /** @param kills supplies the kill for each round */
    OneTwoOne(ScenarioDriver driver, Supplier<PlannedKill> kills) {
        this.driver = driver;
        this.kills = kills;
    }

    @Override
    public void run(int number) throws IOException, InterruptedException {
        PlannedKill kill = kills.get();
        MemberProcess seed = driver.cluster().members().get(0);
        driver.progressLog().print("round %,d: %s", number, kill);
        MemberProcess joiner = new DisturbedJoin(driver, seed, kill).run();
        driver.awaitAllVoters();
        driver.compareLogs();
        // A client that has not learned of the joiner would have no member to connect to once the seed leaves.
        driver.awaitSenders();
        if (kill.step().isOfJoin()) {
            driver.leave(kill.seedLeaves() ? seed : joiner);
        } else {
            new DisturbedLeave(driver, seed, joiner, kill).run();
        }
        driver.awaitAllVoters();
        driver.awaitSenders();
    }
}
