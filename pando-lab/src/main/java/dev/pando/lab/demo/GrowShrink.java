package dev.pando.lab.demo;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;

/**
 * The grow-shrink scenario: several members join a one-member cluster at once, then the leader and a follower leave
 * alternately until one member remains.
 */
final class GrowShrink implements Rounds {
    private final ScenarioDriver driver;
    private final int maxMembers;

    /** @param maxMembers the maximum cluster size */
    GrowShrink(ScenarioDriver driver, int maxMembers) {
        this.driver = driver;
        this.maxMembers = maxMembers;
    }

    @Override
    public void run(int number) throws IOException, InterruptedException {
        driver.join(maxMembers - 1);
        driver.awaitAllVoters();
        driver.compareLogs();
        boolean isLeadersTurn = true;
        while (driver.cluster().members().size() > 1) {
            MemberProcess leader = driver.cluster().leader().member();
            driver.leave(isLeadersTurn ? leader : driver.cluster().otherThan(leader));
            isLeadersTurn = !isLeadersTurn;
        }
        driver.awaitSenders();
    }
}
