package dev.pando.bench.groups;

import dev.pando.PandoClient;
import dev.pando.bench.load.Children;
import dev.pando.recipes.ShardedMap;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Runs three host processes under clients that overfill, stall, die and reconnect. Fails if a host or replica stops, an
 * acknowledged write is lost, or the live heap rises. Arguments: the data directory and the minutes.
 */
public final class Soak {
    private static final int HOSTS = 3;
    private static final long MIB = 1 << 20;
    private static final long MAX_HEAP_RISE_BYTES = 4 * MIB;
    private static final int MIN_TREND_ROUNDS = 9;
    private static final long ROUND_MS = 20_000;
    private static final int MIDDLE_THIRD = 1;
    private static final int LAST_THIRD = 2;

    private final Path directory;
    private final List<Process> hosts = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();

    /** After each round, each host's live heap in bytes. */
    private final List<long[]> heaps = new ArrayList<>();

    private Soak(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        Soak soak = new Soak(Path.of(args[0]));
        soak.start();
        soak.run(60.0 * Integer.parseInt(args[1]));
        soak.checkHeaps();
        System.out.println("PASS");
    }

    private Path data(int host) {
        return directory.resolve("host-" + host).resolve("data");
    }

    private void start() throws IOException {
        for (int i = 0; i < HOSTS; i++) {
            require(!Files.exists(data(i)), data(i) + " exists. Delete it, or give another directory.");
            hosts.add(Children.launch(SoakHost.class, data(i).toString()));
            addresses.add(Children.readLine(hosts.get(i)));
        }
        try (PandoClient client = PandoClient.connect(addresses)) {
            client.groups().create(ShardedMap.groups(SoakHost.MAP, SoakHost.SHARDS), HOSTS);
            client.groups().create(SoakHost.WORK, HOSTS);
        }
        try (SoakRound setup = new SoakRound(addresses, 0)) {
            setup.setQuotas();
        }
    }

    private void run(double seconds) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        long writes = 0;
        for (int number = 1; Hosts.secondsSince(startNanos) < seconds; number++) {
            try (SoakRound round = new SoakRound(addresses, number)) {
                Process victim = Children.launch(SoakVictim.class, addresses.toArray(String[]::new));
                Children.readLine(victim);
                if (number % 2 == 0) {
                    pause(victim);
                }
                writes += round.overfill();
                victim.destroyForcibly().waitFor();
                round.drain();
            }
            String usage = sample();
            System.out.printf(Locale.ROOT, "%5.0f s %,9d writes%s%n", Hosts.secondsSince(startNanos), writes, usage);
            long elapsedMs = (long) (1000 * Hosts.secondsSince(startNanos));
            long nextRoundMs = number * ROUND_MS + 1;
            Thread.sleep(Math.max(0, nextRoundMs - elapsedMs));
        }
    }

    private static void pause(Process victim) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -STOP " + victim.pid()).start();
        int exitCode = kill.waitFor();
        require(exitCode == 0, "Could not pause the client.");
    }

    /** Records each host's heap, and describes its heap and disk use. */
    private String sample() throws IOException {
        long[] heap = new long[HOSTS];
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < HOSTS; i++) {
            require(hosts.get(i).isAlive(), "Host " + i + " has exited.");
            heap[i] = Long.parseLong(Children.ask(hosts.get(i), ""));
            line.append(String.format(
                    Locale.ROOT,
                    " | heap %5.1f MiB, disk %3d MiB",
                    (double) heap[i] / MIB,
                    size(data(i).toFile()) / MIB));
        }
        heaps.add(heap);
        return line.toString();
    }

    /** Uses {@link File}, which tolerates files that are deleted meanwhile. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(Soak::size).sum();
    }

    /** Compares the last third of the run with the second. Caches fill during the first. */
    private void checkHeaps() {
        if (heaps.size() < MIN_TREND_ROUNDS) {
            System.out.println("The run is too short to check the heap's trend.");
            return;
        }
        for (int i = 0; i < HOSTS; i++) {
            long rise = medianHeap(i, LAST_THIRD) - medianHeap(i, MIDDLE_THIRD);
            System.out.printf(Locale.ROOT, "Host %d: the median heap changed by %+.1f MiB.%n", i, (double) rise / MIB);
            require(rise <= MAX_HEAP_RISE_BYTES, "The heap of host " + i + " is rising.");
        }
    }

    private long medianHeap(int host, int third) {
        long[] sorted = heaps.subList(third * heaps.size() / 3, (third + 1) * heaps.size() / 3).stream()
                .mapToLong(heap -> heap[host])
                .sorted()
                .toArray();
        return sorted[sorted.length / 2];
    }

    static void require(boolean condition, String failure) {
        if (!condition) {
            throw new IllegalStateException(failure);
        }
    }
}
