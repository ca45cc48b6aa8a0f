package dev.pando.bench.timing;

import dev.pando.AccessStatus;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Compares a TLS client's rate of puts on two clusters in this process, one with a policy of 1,000 grants and one
 * without a policy. The arguments are a directory, in which {@code pando-tls} has certificates for 127.0.0.1, and the
 * number of rounds.
 */
final class AccessTiming {
    private static final String MAP = "data";
    private static final int GRANTS = 1_000;
    private static final int IN_FLIGHT = 256;
    private static final int KEYS = 1_000;
    private static final byte[] VALUE = new byte[256];
    private static final long SLICE_NANOS = 500_000_000;

    private final Path directory;
    private final List<Member> members = new ArrayList<>();
    private final List<PandoClient> clients = new ArrayList<>();

    private AccessTiming(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] args) throws IOException {
        AccessTiming timing = new AccessTiming(Path.of(args[0]));
        try {
            timing.compare(Integer.parseInt(args[1]));
        } finally {
            timing.clients.forEach(PandoClient::close);
            timing.members.forEach(Member::close);
        }
    }

    private void compare(int rounds) throws IOException {
        RaftOptions options = ReplicatedMap.register(Raft.options(), MAP).tls(tls("member-127.0.0.1"));
        ReplicatedMap open = startCluster(options);
        ReplicatedMap guarded = startCluster(options.accessFile(writePolicy()));
        for (int i = 0; i < rounds / 2; i++) {
            runRound("warm-up", open, guarded);
        }
        double[] ratios = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            ratios[i] = runRound("round " + (i + 1), open, guarded);
        }
        Arrays.sort(ratios);
        System.out.printf(
                "median ratio %.3f, quartiles %.3f and %.3f%n",
                ratios[rounds / 2], ratios[rounds / 4], ratios[3 * rounds / 4]);
    }

    /** Returns the ratio of the rates. The order of the slices cancels a steady drift. */
    private static double runRound(String name, ReplicatedMap open, ReplicatedMap guarded) {
        double without = putsPerSecond(open);
        double with = putsPerSecond(guarded);
        with += putsPerSecond(guarded);
        without += putsPerSecond(open);
        System.out.printf(
                "%s: no policy %,.0f/s, %,d grants %,.0f/s, ratio %.3f%n",
                name, without / 2, GRANTS, with / 2, with / without);
        return with / without;
    }

    private static double putsPerSecond(ReplicatedMap map) {
        Queue<CompletableFuture<Long>> inFlight = new ArrayDeque<>();
        long startNanos = System.nanoTime();
        int count = 0;
        while (System.nanoTime() - startNanos < SLICE_NANOS) {
            if (inFlight.size() == IN_FLIGHT) {
                inFlight.remove().join();
            }
            inFlight.add(map.putAsync("key" + count % KEYS, VALUE));
            count++;
        }
        inFlight.forEach(CompletableFuture::join);
        return count * 1e9 / (double) (System.nanoTime() - startNanos);
    }

    /** Writes the worst case: all grants are the client's, and only the last one matches. */
    private Path writePolicy() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int i = 1; i < GRANTS; i++) {
            lines.add("grant cert:admin write */other-" + i + "-*");
        }
        lines.add("grant cert:admin write */" + MAP);
        return Files.write(directory.resolve("access.policy"), lines);
    }

    private ReplicatedMap startCluster(RaftOptions options) {
        Member leader = inNewDirectory(options).start("127.0.0.1:0");
        members.add(leader);
        List<String> via = List.of(leader.self().address());
        members.add(inNewDirectory(options).join("127.0.0.1:0", via));
        members.add(inNewDirectory(options).join("127.0.0.1:0", via));
        AccessStatus access = leader.status().access();
        System.out.println("started three members with the access mode " + access.mode());
        PandoClient client = PandoClient.connect(via, Duration.ofSeconds(30), tls("client-admin"));
        clients.add(client);
        return ReplicatedMap.of(client, MAP);
    }

    private RaftOptions inNewDirectory(RaftOptions options) {
        return options.dataDir(directory.resolve("member" + members.size()));
    }

    private TlsOptions tls(String holder) {
        Path files = directory.resolve("pando-tls");
        return TlsOptions.of(files.resolve(holder + ".crt"), files.resolve(holder + ".key"), files.resolve("ca.crt"));
    }
}
