package dev.pando.bench.timing;

import dev.pando.PandoClient;
import dev.pando.Status.MemberStatus;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Measures the longest gap between acknowledgements after SIGKILL of the leader, with 16 puts in flight. The rounds
 * alternate between three full members and two with a witness. The arguments are an empty directory, the number of
 * rounds and the CLI's executable.
 */
final class FailoverTiming {
    private static final String MAP = "timing";
    private static final String FULL_MEMBER = "--map=" + MAP;
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(1);
    private static final int POLL_MS = 100;

    /** The number of puts acknowledged before and after each kill. */
    private static final int PUTS = 5_000;

    private FailoverTiming() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[0]);
        int rounds = Integer.parseInt(arguments[1]);
        double[] fullMs = new double[rounds];
        double[] witnessMs = new double[rounds];
        try (CliMembers full = new CliMembers(arguments[2], directory.resolve("full"));
                CliMembers witnessed = new CliMembers(arguments[2], directory.resolve("witnessed"))) {
            grow(full, FULL_MEMBER);
            grow(witnessed, "--witness");
            for (int i = 0; i < rounds; i++) {
                fullMs[i] = failoverMs(full);
                witnessMs[i] = failoverMs(witnessed);
                print("round " + (i + 1), fullMs[i], witnessMs[i]);
            }
        }
        Arrays.sort(fullMs);
        Arrays.sort(witnessMs);
        print("median", fullMs[rounds / 2], witnessMs[rounds / 2]);
        print("longest", fullMs[rounds - 1], witnessMs[rounds - 1]);
    }

    private static void grow(CliMembers members, String flagOfThird) throws IOException {
        members.add(FULL_MEMBER);
        members.add(FULL_MEMBER);
        members.add(flagOfThird);
    }

    private static double failoverMs(CliMembers members) throws IOException, InterruptedException {
        try (PandoClient client = PandoClient.connect(members.addresses())) {
            awaitSettled(client);
            ReplicatedMap map = ReplicatedMap.of(client, MAP);
            SteadyLoad load = new SteadyLoad(value -> map.putAsync("key", value), () -> {});
            load.awaitAcknowledged(PUTS);
            String leader = fullLeader(client.status().members()).orElseThrow();
            long unused = load.longestGapSinceLastCall();
            members.kill(leader);
            load.awaitAcknowledged(PUTS);
            long gapNanos = load.longestGapSinceLastCall();
            load.end();
            members.resume(leader);
            awaitSettled(client); // so that the catch-up does not disturb the other cluster's round
            return gapNanos / 1e6;
        }
    }

    private static void awaitSettled(PandoClient client) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            List<MemberStatus> members = client.status().members();
            boolean areCaughtUp =
                    members.stream().allMatch(member -> member.state().equals("ok"));
            if (areCaughtUp && fullLeader(members).isPresent()) {
                return;
            }
            if (System.nanoTime() - startNanos > SETTLE_TIMEOUT.toNanos()) {
                throw new IllegalStateException("The members did not catch up with a full leader: " + members);
            }
            Thread.sleep(POLL_MS);
        }
    }

    private static Optional<String> fullLeader(List<MemberStatus> members) {
        return members.stream()
                .filter(member -> member.role().equals("leader") && !member.isWitness())
                .map(MemberStatus::address)
                .findAny();
    }

    private static void print(String what, double fullMs, double witnessMs) {
        System.out.printf(
                "%-9s three full members: %6.1f ms; two and a witness: %6.1f ms; ratio %.2f%n",
                what, fullMs, witnessMs, witnessMs / fullMs);
    }
}
