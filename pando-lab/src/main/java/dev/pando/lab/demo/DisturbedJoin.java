package dev.pando.lab.demo;

import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.Status.MemberStatus;
import dev.pando.internal.format.Roles;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The first half of a one-two-one round: joins a second member to the cluster's only member (the seed), and kills
 * one of the two if the round's {@link PlannedKill} falls within the join.
 */
final class DisturbedJoin {
    private final ScenarioDriver driver;
    private final Cluster cluster;
    private final MemberProcess seed;
    private final PlannedKill kill;

    DisturbedJoin(ScenarioDriver driver, MemberProcess seed, PlannedKill kill) {
        this.driver = driver;
        this.cluster = driver.cluster();
        this.seed = seed;
        this.kill = kill;
    }

    /** Runs the join and returns the member that finally joined. */
    MemberProcess run() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        MemberProcess joiner = cluster.startJoin();
        if (!kill.step().isOfJoin()) {
            joiner.awaitUp(driver.limit());
        } else if (kill.abandonsJoin()) {
            joiner = abandonJoin(joiner);
        } else {
            disturb(joiner);
        }
        driver.stats().joined(Duration.ofNanos(System.nanoTime() - startNs));
        return joiner;
    }

    private void disturb(MemberProcess joiner) throws IOException, InterruptedException {
        awaitKill(joiner);
        if (kill.isOfSeed()) {
            driver.kill(seed);
            cluster.resume(seed);
        } else {
            driver.kill(joiner);
            cluster.continueJoin(joiner);
        }
        driver.awaitService();
        joiner.awaitUp(driver.limit());
    }

    /** Kills the joiner, abandons its join and adds another member instead. */
    private MemberProcess abandonJoin(MemberProcess joiner) throws IOException, InterruptedException {
        awaitKill(joiner);
        driver.kill(joiner);
        removeIfAdded(joiner);
        cluster.forget(joiner);
        MemberProcess other = cluster.startJoin();
        driver.awaitService();
        other.awaitUp(driver.limit());
        removeIfAdded(joiner); // its join request may have been in flight when it was killed
        joiner.deleteData();
        driver.stats().undone();
        return other;
    }

    /** Waits until the planned time of the kill. */
    private void awaitKill(MemberProcess joiner) throws InterruptedException {
        awaitStep(joiner);
        Thread.sleep(kill.delayMs());
    }

    private void awaitStep(MemberProcess joiner) throws InterruptedException {
        switch (kill.step()) {
            case ADDED, VOTER -> {
                try (PandoClient client = cluster.connect(List.of(seed.address()))) {
                    Await.until(
                            () -> "%s (joiner: %s, seed: %s)".formatted(kill.step(), joiner, seed),
                            driver.limit(),
                            () -> hasReachedStep(joiner, client));
                }
            }
            case JOINED -> joiner.awaitUp(driver.limit());
            default -> {
                // the process is already launched
            }
        }
    }

    private boolean hasReachedStep(MemberProcess joiner, PandoClient client) {
        if (!joiner.isRunning()) {
            throw joiner.failure("exited while joining");
        }
        return find(joiner, client)
                .filter(member -> kill.step() == PlannedKill.Step.ADDED || Roles.isVoter(member.role()))
                .isPresent();
    }

    /**
     * Removes the joiner if it was added. Its data must be kept until then: if it became a voter, it has to be
     * restarted before the removal can commit.
     */
    private void removeIfAdded(MemberProcess joiner) throws IOException, InterruptedException {
        try (PandoClient client = cluster.connect(List.of(seed.address()))) {
            Optional<MemberStatus> found = find(joiner, client);
            if (found.isPresent()) {
                remove(joiner, client, client.removeAsync(found.get().id()));
                driver.progressLog().print("removed %s, which had already been added to the cluster", joiner);
            }
        }
    }

    private void remove(MemberProcess joiner, PandoClient client, CompletableFuture<Void> removal)
            throws IOException, InterruptedException {
        Await.until(
                () -> joiner + ", which was killed while joining, is removed or becomes a voter",
                driver.limit(),
                () -> removal.isDone()
                        || find(joiner, client)
                                .filter(member -> Roles.isVoter(member.role()))
                                .isPresent());
        if (!removal.isDone()) {
            // With two voters, neither can commit alone.
            cluster.continueJoin(joiner);
            Await.until(() -> joiner + ", a voter, is removed", driver.limit(), removal::isDone);
            if (joiner.awaitExit(driver.limit()) < 0) {
                throw joiner.failure("was removed but did not exit");
            }
        }
        ScenarioDriver.checkSucceeded(removal, "could not remove " + joiner);
    }

    /** Finds the joiner in the membership by its address, because it has not reported its id yet. */
    private static Optional<MemberStatus> find(MemberProcess joiner, PandoClient client) {
        try {
            return client.status().members().stream()
                    .filter(member -> member.address().equals(joiner.address()))
                    .findFirst();
        } catch (NoLeaderException e) {
            return Optional.empty();
        }
    }
}
