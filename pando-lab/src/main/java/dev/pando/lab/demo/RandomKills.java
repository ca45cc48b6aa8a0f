package dev.pando.lab.demo;

import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.Crashes;
import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.DoubleConsumer;

/**
 * Kills random members with SIGKILL and restarts them: usually one, sometimes a majority or all. Sometimes kills a
 * member again while it is starting.
 */
final class RandomKills {
    private static final int MAX_IDLE_MS = 3_000;
    private static final int MAX_DOWN_MS = 1_500;
    private static final int TICK_MS = 10;

    private final Cluster cluster;
    private final Random random;
    private final DoubleConsumer elapsed;
    private final Crashes crashes;
    private long startNs;
    private Duration duration = Duration.ZERO;

    /** @param elapsed repeatedly receives the elapsed fraction of the time, from 0 to 1 */
    RandomKills(Cluster cluster, Random random, DoubleConsumer elapsed) {
        this.cluster = cluster;
        this.random = random;
        this.elapsed = elapsed;
        this.crashes = new Crashes(cluster, random, this::sleep);
    }

    /** Runs for the given time and returns the number of kills. All members are up again on return. */
    int run(Duration time) throws IOException, InterruptedException {
        duration = time;
        startNs = System.nanoTime();
        while (elapsedFraction() < 1) {
            sleep(random.nextInt(MAX_IDLE_MS));
            killSome();
        }
        elapsed.accept(1);
        return crashes.kills();
    }

    private void killSome() throws IOException, InterruptedException {
        List<MemberProcess> members = new ArrayList<>(cluster.members());
        Collections.shuffle(members, random);
        List<MemberProcess> victims = Crashes.victims(members, random);
        crashes.kill(victims);
        sleep(random.nextInt(MAX_DOWN_MS));
        boolean killsAgain = random.nextInt(4) == 0;
        crashes.restart(victims, killsAgain);
    }

    /** Sleeps while reporting the elapsed time. */
    private void sleep(int ms) throws InterruptedException {
        long untilNs = System.nanoTime() + ms * 1_000_000L;
        while (System.nanoTime() - untilNs < 0) {
            elapsed.accept(elapsedFraction());
            Thread.sleep(TICK_MS);
        }
    }

    private double elapsedFraction() {
        return Math.min(1, (System.nanoTime() - startNs) / (double) duration.toNanos());
    }
}
