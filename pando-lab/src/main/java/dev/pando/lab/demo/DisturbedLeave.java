package dev.pando.lab.demo;

import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.Status;
import dev.pando.cli.support.ExitCode;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The second half of a one-two-one round whose {@link PlannedKill} falls within the leave: makes one of two
 * members leave, and meanwhile kills and restarts one of the two.
 */
final class DisturbedLeave {
    /** Longer than a client keeps retrying. */
    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(100);

    private final ScenarioDriver driver;
    private final Cluster cluster;
    private final MemberProcess leaver;
    private final MemberProcess stayer;
    private final MemberProcess victim;
    private final PlannedKill kill;

    DisturbedLeave(ScenarioDriver driver, MemberProcess seed, MemberProcess joiner, PlannedKill kill) {
        this.driver = driver;
        this.cluster = driver.cluster();
        this.leaver = kill.seedLeaves() ? seed : joiner;
        this.stayer = kill.seedLeaves() ? joiner : seed;
        this.victim = kill.isOfSeed() ? seed : joiner;
        this.kill = kill;
    }

    void run() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        try (PandoClient client = cluster.connect(List.of(leaver.address()));
                PandoClient observer = cluster.connect(List.of(stayer.address()))) {
            CompletableFuture<Void> leaving = leave(client);
            disturb(leaving, client, observer);
            if (kill.abandonsLeave()) {
                retryLeave(observer);
            } else {
                Await.until(() -> leaver + " has left", LEAVE_LIMIT, leaving::isDone);
                ScenarioDriver.checkSucceeded(leaving, leaver + " failed to leave");
            }
        }
        driver.stats().left(Duration.ofNanos(System.nanoTime() - startNs));
        awaitEnd();
        cluster.forget(leaver);
        leaver.deleteData();
        driver.awaitService();
    }

    private static CompletableFuture<Void> leave(PandoClient client) {
        return CompletableFuture.runAsync(
                client::leave, Thread.ofPlatform().daemon().name("leave")::start);
    }

    private void disturb(CompletableFuture<Void> leaving, PandoClient client, PandoClient observer)
            throws IOException, InterruptedException {
        if (kill.step() == PlannedKill.Step.REMOVED) {
            Await.until(
                    () -> leaver + " is removed from the membership",
                    driver.limit(),
                    () -> leaving.isDone() || !isStillMember(observer));
        }
        Thread.sleep(kill.delayMs());
        driver.kill(victim);
        if (kill.abandonsLeave()) {
            client.close();
        }
        if (victim == leaver) {
            cluster.relaunch(leaver); // if it has already left, it exits immediately
        } else {
            cluster.resume(stayer);
        }
    }

    /** Finishes an abandoned leave: requests it again unless the first request took effect. */
    private void retryLeave(PandoClient observer) throws InterruptedException {
        AtomicBoolean wasStillMember = new AtomicBoolean();
        Await.until(() -> leaver + " has left on a second attempt", LEAVE_LIMIT, () -> {
            if (!isStillMember(observer)) {
                return true;
            }
            try (PandoClient client = cluster.connect(List.of(leaver.address()))) {
                client.leave();
                wasStillMember.set(true);
            } catch (RaftException e) {
                // The member may be starting or exiting. The next membership check decides.
            }
            return false;
        });
        if (wasStillMember.get()) {
            driver.stats().undone();
        }
        driver.progressLog()
                .print("%s %s", leaver, wasStillMember.get() ? "left on a second attempt" : "had already left");
    }

    /** Whether the leaver is still a member, or its removal is not known to be committed. */
    private boolean isStillMember(PandoClient observer) {
        try {
            Status status = observer.status();
            return status.rosterIndex() > status.commitIndex()
                    || status.members().stream()
                            .anyMatch(member -> member.id().toString().equals(leaver.id()));
        } catch (NoLeaderException e) {
            return true;
        }
    }

    private void awaitEnd() throws InterruptedException {
        int exitCode = leaver.awaitExit(driver.limit());
        if (exitCode < 0) {
            throw leaver.failure("left but did not exit");
        }
        if (exitCode != ExitCode.OK.code() && exitCode != ExitCode.REMOVED.code()) {
            throw leaver.failure("left but exited with code " + exitCode);
        }
    }
}
