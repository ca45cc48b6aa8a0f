package dev.pando.lab.demo;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;

/**
 * The replace scenario: each round kills a member, deletes its data and replaces it. The victim is the leader for two
 * rounds, then a follower for two. The new member alternately takes the victim's address and a new one.
 */
final class Replacements implements Rounds {
    private final ScenarioDriver driver;

    Replacements(ScenarioDriver driver) {
        this.driver = driver;
    }

    @Override
    public void run(int number) throws IOException, InterruptedException {
        boolean isLeader = (number - 1) / 2 % 2 == 0;
        boolean sameAddress = number % 2 == 1;
        MemberProcess leader = driver.cluster().leader().member();
        MemberProcess lost = isLeader ? leader : driver.cluster().otherThan(leader);

        driver.kill(lost);
        lost.deleteData();
        driver.progressLog().print("killed the %s, %s, and deleted its data", isLeader ? "leader" : "follower", lost);
        driver.awaitService();
        MemberProcess replacement = driver.replace(lost, sameAddress);
        driver.awaitAllVoters();
        driver.progressLog()
                .print(
                        "%s replaced it in %,d ms, including process startup",
                        replacement, replacement.startupTime().toMillis());
        driver.compareLogs();
        driver.awaitSenders();
    }
}
