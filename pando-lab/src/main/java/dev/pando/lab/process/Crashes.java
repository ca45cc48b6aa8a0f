package dev.pando.lab.process;

import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Kills members with SIGKILL and restarts them. Runs on the thread that uses the {@link Processes}. */
public final class Crashes {
    /** Roughly the time that a member takes to start. */
    private static final int MAX_STARTUP_MS = 1_500;

    private final Processes cluster;
    private final Random random;
    private final Sleeper sleeper;
    private int kills;

    /** Blocks the calling thread, like {@link Thread#sleep}. */
    public interface Sleeper {
        void sleep(int ms) throws InterruptedException;
    }

    public Crashes(Processes cluster, Random random, Sleeper sleeper) {
        this.cluster = cluster;
        this.random = random;
        this.sleeper = sleeper;
    }

    /** Returns a prefix of the candidates: usually one member, sometimes a majority, sometimes all. */
    public static List<MemberProcess> victims(List<MemberProcess> candidates, Random random) {
        int choice = random.nextInt(10);
        int count = choice < 7 ? 1 : choice < 9 ? candidates.size() / 2 + 1 : candidates.size();
        return candidates.subList(0, count);
    }

    /** Kills the members and waits until their processes are gone. */
    public void kill(List<MemberProcess> victims) throws InterruptedException {
        for (MemberProcess victim : victims) {
            victim.kill();
            kills++;
        }
    }

    /**
     * Restarts killed members concurrently and waits until all are up.
     *
     * @param killsAgain whether to kill and restart the first member once more, at a random point of its startup
     */
    public void restart(List<MemberProcess> victims, boolean killsAgain) throws IOException, InterruptedException {
        for (MemberProcess victim : victims) {
            cluster.relaunch(victim);
        }
        if (killsAgain) {
            MemberProcess first = victims.get(0);
            sleeper.sleep(random.nextInt(MAX_STARTUP_MS));
            kill(List.of(first));
            cluster.relaunch(first);
        }
        for (MemberProcess victim : victims) {
            victim.awaitUp(Processes.TIMEOUT);
        }
    }

    /** The number of kills so far, including those during a restart. */
    public int kills() {
        return kills;
    }
}
