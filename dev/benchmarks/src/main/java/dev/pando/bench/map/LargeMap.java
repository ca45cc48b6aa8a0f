package dev.pando.bench.map;

import dev.pando.PandoClient;
import dev.pando.Peer;
import dev.pando.bench.load.ClosedLoop;
import dev.pando.bench.load.Medians;
import dev.pando.bench.load.SteadyLoad;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Fills a map, and measures its overwrites, memory, snapshot, backup, listings and restart. Arguments: an empty
 * directory, and the launchers of the builds to measure, which take turns. Each round has a new cluster.
 */
public final class LargeMap {
    private static final int KEYS = Integer.getInteger("keys", 3_000_000);
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final int SECONDS = Integer.getInteger("seconds", 20);
    private static final boolean HAS_ZEROS = Boolean.getBoolean("zeros");

    private static final int FEW_KEYS = 10_000;
    private static final int KEY_BYTES = 20;
    private static final int VALUE_BYTES = 100;
    private static final int IN_FLIGHT = 256;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final SplittableRandom random = new SplittableRandom(1);
    private final MemberProcesses members;
    private final ReplicatedMap map;
    private final ReplicatedMap otherClientsMap;
    private final Medians results;

    private LargeMap(MemberProcesses members, PandoClient client, PandoClient otherClient, Medians results) {
        this.members = members;
        this.map = ReplicatedMap.of(client, MemberProcesses.MAP).withTimeout(TIMEOUT);
        this.otherClientsMap = ReplicatedMap.of(otherClient, MemberProcesses.MAP);
        this.results = results;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<String, Medians> results = new LinkedHashMap<>();
        for (int round = 1; round <= ROUNDS; round++) {
            for (String launcher : List.of(arguments).subList(1, arguments.length)) {
                System.out.println("Round " + round + " of " + launcher);
                measureRound(
                        Path.of(arguments[0]), launcher, results.computeIfAbsent(launcher, unused -> new Medians()));
            }
        }
        results.forEach((launcher, medians) -> medians.printAll(launcher));
    }

    private static void measureRound(Path scratch, String launcher, Medians results)
            throws IOException, InterruptedException {
        try (MemberProcesses members = new MemberProcesses(launcher, scratch)) {
            members.start();
            List<String> leader = members.addresses().subList(0, 1);
            try (PandoClient client = PandoClient.connect(leader, TIMEOUT);
                    PandoClient otherClient = PandoClient.connect(leader, TIMEOUT)) {
                LargeMap round = new LargeMap(members, client, otherClient, results);
                round.measureWrites();
                round.measureSnapshot(client);
                round.measureBackgroundWork();
                round.measureRestart();
            }
        }
    }

    private void measureWrites() throws IOException, InterruptedException {
        overwrite(FEW_KEYS, SECONDS); // warms up
        double fewRate = overwrite(FEW_KEYS, SECONDS / 2.0);
        results.add("overwrites/s among 10,000 keys", fewRate);
        results.add("inserts/s", ClosedLoop.forCalls(4 * IN_FLIGHT, KEYS, this::put));
        SteadyLoad puts = startSteadyPuts();
        double rate = overwrite(KEYS, SECONDS);
        results.add("overwrites/s among all keys", rate);
        results.add("  against 10,000 keys", rate / fewRate);
        results.add("p99 of puts beside overwrites, ms", puts.stop().p99Ms());
        double residentBytes = members.meanResidentBytes();
        results.add("resident MB", residentBytes / 1e6);
        results.add("  against the keys and values", residentBytes / KEYS / (KEY_BYTES + VALUE_BYTES));
    }

    private void measureSnapshot(PandoClient client) {
        List<Peer> peers = client.members().roster().voters();
        peers.forEach(client::compact); // also waits for the snapshots that the load has started
        put(0).join();
        long startNanos = System.nanoTime();
        client.compact(peers.get(0));
        results.add("snapshot, s", secondsSince(startNanos));
    }

    private void measureBackgroundWork() throws IOException, InterruptedException {
        SteadyLoad puts = startSteadyPuts();
        long startNanos = System.nanoTime();
        members.backUp();
        results.add("backup, s", secondsSince(startNanos));
        results.add("p99 of puts beside a backup, ms", puts.stop().p99Ms());
        puts = startSteadyPuts();
        results.add(
                "listings/s of 1,000 keys",
                ClosedLoop.forSeconds(8, 5, i -> map.listAsync("key/" + (1 + i % 7), 1_000)));
        results.add("p99 of puts beside listings, ms", puts.stop().p99Ms());
    }

    /** Kills all members at once, with a log after the snapshot that overwrites a twentieth of the keys. */
    private void measureRestart() throws IOException {
        ClosedLoop.forCalls(IN_FLIGHT, KEYS / 20, i -> put(random.nextInt(KEYS)));
        long sizeBefore = map.size();
        members.kill();
        long startNanos = System.nanoTime();
        members.start();
        long size = map.size();
        results.add("restart of all members, s", secondsSince(startNanos));
        if (size != sizeBefore) {
            throw new IllegalStateException(
                    "The map had " + sizeBefore + " keys, but has " + size + " after the restart.");
        }
    }

    private SteadyLoad startSteadyPuts() {
        return new SteadyLoad(Duration.ofMillis(5), () -> otherClientsMap.putAsync("steady", new byte[VALUE_BYTES]));
    }

    private double overwrite(int keys, double seconds) {
        return ClosedLoop.forSeconds(IN_FLIGHT, seconds, i -> put(random.nextInt(keys)));
    }

    private CompletableFuture<?> put(long number) {
        byte[] value = new byte[VALUE_BYTES];
        if (!HAS_ZEROS) {
            random.nextBytes(value);
        }
        long scattered = number * 0x9E3779B97F4A7C15L;
        return map.putAsync("key/" + Long.toHexString(scattered), value);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
