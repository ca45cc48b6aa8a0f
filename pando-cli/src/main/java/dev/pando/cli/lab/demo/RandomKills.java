package dev.pando.cli.lab.demo;

import dev.pando.cli.lab.process.Cluster;
import dev.pando.cli.lab.process.MemberProcess;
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
    private long startNs;
    private Duration duration = Duration.ZERO;
    private int kills;

    /** @param elapsed repeatedly receives the elapsed fraction of the time, from 0 to 1 */
    RandomKills(Cluster cluster, Random random, DoubleConsumer elapsed) {
        this.cluster = cluster;
        this.random = random;
        this.elapsed = elapsed;
    }

    /** Runs for the given time and returns the number of kills. All members are up again on return. */
    int run(Duration time) throws IOException, InterruptedException {
        duration = time;
        startNs = System.nanoTime();
        while (elapsedPart() < 1) {
            pause(random.nextInt(MAX_IDLE_MS));
            killSome();
        }
        elapsed.accept(1);
        return kills;
    }

    private void killSome() throws IOException, InterruptedException {
        List<MemberProcess> victims = victims();
        for (MemberProcess victim : victims) {
            kill(victim);
        }
        pause(random.nextInt(MAX_DOWN_MS));
        for (MemberProcess victim : victims) {
            cluster.relaunch(victim);
        }
        if (random.nextInt(4) == 0) {
            MemberProcess again = victims.get(0);
            pause(random.nextInt(MAX_DOWN_MS));
            kill(again);
            cluster.relaunch(again);
        }
        for (MemberProcess victim : victims) {
            victim.awaitUp(Cluster.TIMEOUT);
        }
    }

    private void kill(MemberProcess victim) throws InterruptedException {
        victim.kill();
        kills++;
    }

    private List<MemberProcess> victims() {
        List<MemberProcess> all = new ArrayList<>(cluster.members());
        Collections.shuffle(all, random);
        int choice = random.nextInt(10);
        int count = choice < 7 ? 1 : choice < 9 ? all.size() / 2 + 1 : all.size();
        return all.subList(0, Math.min(count, all.size()));
    }

    private void pause(int ms) throws InterruptedException {
        long untilNs = System.nanoTime() + ms * 1_000_000L;
        while (System.nanoTime() - untilNs < 0) {
            elapsed.accept(elapsedPart());
            Thread.sleep(TICK_MS);
        }
    }

    private double elapsedPart() {
        return Math.min(1, (System.nanoTime() - startNs) / (double) duration.toNanos());
    }
}
