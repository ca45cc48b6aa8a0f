package dev.pando.lab.demo;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.util.Random;

/**
 * The steps that a scenario of {@code pando demo} repeats, such as growing and shrinking the cluster. One repetition is
 * a round. The {@link ScenarioDriver} starts and stops the member processes, while clients, called senders, keep
 * appending.
 */
final class Rounds {
    private final ScenarioDriver driver;
    private final Scenario scenario;
    private final int maxMembers;
    private final Random random;
    private boolean isKillNext = true;

    Rounds(ScenarioDriver driver, Scenario scenario, int maxMembers, long seed) {
        this.driver = driver;
        this.scenario = scenario;
        this.maxMembers = maxMembers;
        this.random = new Random(seed);
    }

    /**
     * Runs one round, which ends with as many members as it started with.
     *
     * @param number the round number, from 1
     * @throws dev.pando.cli.support.CommandException if an expected event did not happen
     */
    void run(int number) throws IOException, InterruptedException {
        switch (scenario) {
            case GROW_SHRINK -> growAndShrink();
            case ROLLING_RESTART -> restartEach();
            case REPLACE -> replaceOne(number);
            case ONE_TWO_ONE -> oneTwoOne(number);
            case DEFAULT, SHARDS ->
                throw new IllegalArgumentException("The " + scenario.label() + " scenario has no rounds.");
        }
    }

    /**
     * The grow-shrink scenario: several members join a one-member cluster at once, then the leader and a follower leave
     * alternately until one member remains.
     */
    private void growAndShrink() throws IOException, InterruptedException {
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

    /**
     * The rolling-restart scenario: stops each member in turn, alternating between SIGKILL and graceful shutdown, and
     * restarts it once the others are serving without it.
     */
    private void restartEach() throws IOException, InterruptedException {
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

    /**
     * The replace scenario: each round kills a member, deletes its data and replaces it. The victim is the leader for
     * two rounds, then a follower for two. The new member alternately takes the victim's address and a new one.
     */
    private void replaceOne(int number) throws IOException, InterruptedException {
        int positionInCycle = (number - 1) % 4;
        boolean isLeader = positionInCycle < 2;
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

    /**
     * The one-two-one scenario: each round grows the cluster from one member (the seed) to two and shrinks it back, and
     * kills and restarts the joiner or the seed at some step. With two voters, every commit needs both.
     */
    private void oneTwoOne(int number) throws IOException, InterruptedException {
        PlannedKill kill = PlannedKill.random(random);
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
