package dev.pando.bench.groups;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedMap;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the puts to a map that has a quota with those of a release. Each build runs three members in its own JVM, and
 * they take turns. Arguments: an empty directory, and the directory of the release's jars.
 */
public final class PutsAgainstRelease {
    private static final int WARM_UP_ROUNDS = 10;
    private static final int ROUNDS = 15;
    private static final int IN_FLIGHT = 256;
    private static final int KEYS = 10_000;
    private static final long ROUND_NANOS = 1_500_000_000;

    private PutsAgainstRelease() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        String classPath = arguments[1] + File.separator + "*" + File.pathSeparator + Children.CLASS_PATH;
        Process release = Children.launch(classPath, Side.class, arguments[0] + "/release");
        Process current = Children.launch(Children.CLASS_PATH, Side.class, arguments[0] + "/current", "quota");
        try {
            double[] ratios = new double[ROUNDS];
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                double ours = Double.parseDouble(Children.ask(current, ""));
                double theirs = Double.parseDouble(Children.ask(release, ""));
                System.out.printf("%,.0f puts/s against %,.0f%n", ours, theirs);
                ratios[Math.max(0, round)] = ours / theirs;
            }
            Arrays.sort(ratios);
            System.out.printf(
                    "%.2f of the release's throughput (median; %.2f to %.2f)%n",
                    ratios[ROUNDS / 2], ratios[0], ratios[ROUNDS - 1]);
        } finally {
            release.destroyForcibly().waitFor();
            current.destroyForcibly().waitFor();
        }
    }

    /** The members of one build. Runs a round for each line of input, and ends with its parent. */
    public static final class Side {
        private Side() {}

        public static void main(String[] arguments) throws IOException {
            RaftOptions options = ReplicatedMap.register(Raft.options(), "map");
            Member seed = options.dataDir(Path.of(arguments[0], "0")).start(Hosts.LOOPBACK);
            List.of("1", "2").forEach(name -> options.dataDir(Path.of(arguments[0], name))
                    .join(Hosts.LOOPBACK, seed.self().address()));
            ReplicatedMap map = ReplicatedMap.of(seed, "map");
            if (arguments.length > 1) {
                map.quota().set(1 << 30);
            }
            while (System.in.read() >= 0) {
                System.out.println(putsPerSecond(map));
            }
            Runtime.getRuntime().halt(0);
        }

        private static double putsPerSecond(ReplicatedMap map) {
            Queue<CompletableFuture<Long>> inFlight = new ArrayDeque<>();
            byte[] value = new byte[256];
            long startNanos = System.nanoTime();
            int puts = 0;
            for (; System.nanoTime() - startNanos < ROUND_NANOS; puts++) {
                inFlight.add(map.putAsync("key/" + puts % KEYS, value));
                if (inFlight.size() == IN_FLIGHT) {
                    inFlight.remove().join();
                }
            }
            inFlight.forEach(CompletableFuture::join);
            return puts / Hosts.secondsSince(startNanos);
        }
    }
}
