package dev.pando.compare.store;

import dev.pando.Machine;
import dev.pando.OutcomeUnknownException;
import dev.pando.PandoClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Kills three voters and a joiner at random moments, also while they start, as a client increments counters. Each
 * result must be the number of increments so far. So must each counter on each member, after every few kills.
 */
final class KillRun {
    /** The position of the joiner, after the voters. It is a read replica that is regularly wiped and joins again. */
    private static final int JOINER = 3;

    private static final int IN_FLIGHT = 256;
    private static final int KILLS_PER_CHECK = 5;
    private static final int COUNTERS = 64;
    private static final int ROUNDS_PER_KILL_OF_ALL = 8;
    private static final int ROUNDS_PER_JOIN = 3;
    private static final int MAX_WAIT_TO_KILL_MS = 2_500;
    private static final int MAX_WAIT_TO_KILL_ALL_MS = 1_000;
    private static final int MIN_JOINER_LIFE_MS = 500;
    private static final long INCREMENT_INTERVAL_NANOS = 1_000_000;

    private final Path root;
    private final List<String> addresses = Child.freeAddresses(JOINER + 1);
    private final List<Child> members = new ArrayList<>();
    private final Random random = new Random();

    /** The load holds a permit for each increment, and a check holds all of them. They also guard {@link #expected}. */
    private final Semaphore permits = new Semaphore(IN_FLIGHT, true);

    private final long[] expected = new long[COUNTERS];
    private final AtomicLong lostResults = new AtomicLong();
    private volatile @Nullable Throwable failure;
    private int kills;
    private int joins = 1;

    private KillRun(Path root) throws IOException {
        this.root = root;
    }

    public static void main(String[] args) throws Exception {
        Child.exitOnFailure();
        new KillRun(Path.of(args[0])).run(Integer.parseInt(args[1]));
        System.exit(0);
    }

    private void run(int totalKills) throws Exception {
        for (int i = 0; i <= JOINER; i++) {
            members.add(start(i));
        }
        check();
        PandoClient client = PandoClient.connect(addresses.subList(0, JOINER), Duration.ofMinutes(2));
        new Thread(() -> load(client.machine(Counters.TYPE)), "load").start();
        for (int round = 1; kills < totalKills; round++) {
            if (round % ROUNDS_PER_KILL_OF_ALL == 0) {
                Thread.sleep(random.nextInt(MAX_WAIT_TO_KILL_ALL_MS));
                killAndRestart(0, 1, 2, JOINER);
            } else if (round % ROUNDS_PER_JOIN == 0) {
                members.get(JOINER).close();
                Directories.delete(directory(JOINER));
                members.set(JOINER, start(JOINER));
                joins++;
                Thread.sleep(random.nextInt(MIN_JOINER_LIFE_MS, MAX_WAIT_TO_KILL_MS));
                killAndRestart(JOINER);
            }
            while (kills < Math.min(totalKills, round * KILLS_PER_CHECK)) {
                Thread.sleep(random.nextInt(MAX_WAIT_TO_KILL_MS));
                killAndRestart(random.nextInt(members.size()));
            }
            check();
        }
        for (Child member : members) {
            member.kill();
        }
    }

    private void killAndRestart(int... victims) throws IOException {
        for (int victim : victims) {
            members.get(victim).kill();
            kills++;
        }
        for (int victim : victims) {
            members.set(victim, start(victim));
        }
    }

    private void load(Machine<Long, Long> counters) {
        while (true) {
            LockSupport.parkNanos(INCREMENT_INTERVAL_NANOS);
            permits.acquireUninterruptibly();
            int counter = random.nextInt(expected.length);
            expected[counter]++;
            long count = expected[counter];
            counters.submitAsync((long) counter).whenComplete((result, thrown) -> {
                if (thrown instanceof OutcomeUnknownException) {
                    lostResults.incrementAndGet(); // the next check still requires its effect
                } else if (thrown != null || result != count) {
                    failure =
                            new AssertionError("Counter " + counter + " returned " + result + ", not " + count, thrown);
                }
                permits.release();
            });
        }
    }

    private void check() throws Exception {
        for (Child member : members) {
            member.call("read default"); // reads a column family, to make the member catch up under load
        }
        permits.acquire(IN_FLIGHT);
        if (failure != null) {
            throw new AssertionError("An increment failed.", failure);
        }
        String counts = Arrays.toString(
                Arrays.stream(expected).filter(count -> count > 0).toArray());
        for (Child member : members) {
            for (String family : Counters.FAMILIES) {
                String actual = member.call("read " + family);
                if (!actual.equals(counts)) {
                    throw new AssertionError(
                            "Member " + members.indexOf(member) + " has " + actual + ", not " + counts);
                }
            }
        }
        System.out.printf(
                Locale.ROOT,
                "%d kills, %d joins, %,d increments, %s lost results: exact on all members%n",
                kills,
                joins,
                Arrays.stream(expected).sum(),
                lostResults);
        permits.release(IN_FLIGHT);
    }

    private Child start(int number) throws IOException {
        return new Child(
                Counters.class,
                directory(number),
                addresses.get(number),
                String.join(",", addresses.subList(0, JOINER)));
    }

    private Path directory(int number) {
        return root.resolve("member" + number);
    }
}
