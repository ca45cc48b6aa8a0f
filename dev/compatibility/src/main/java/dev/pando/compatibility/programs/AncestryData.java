package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.core.membership.ClusterId;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A program that checks whether one build honours the record of a recovery that another build has made. Arguments:
 * {@code write}, {@code write-given-up} or {@code read}, and the scenario's directory. From 0.5 on, a recovery gives up
 * the old cluster only by a declaration, which {@code write-given-up} makes.
 *
 * <p>The writer recovers one of three members. The second member returns and is displaced, and the third stays away.
 * The reader must keep the second member stopped. The third member then returns, and only the recovered member's stored
 * ancestry can displace it.
 */
public final class AncestryData {
    private static final String MAP = "map";
    private static final String KEY = "key";
    private static final String DISPLACED = "displaced";
    private static final String ABSENT = "absent";

    /** The recovered member polls the old addresses this often. It is the only voter, so it cannot lose an election. */
    private static final Duration SHORT_ELECTION_TIMEOUT = Duration.ofMillis(500);

    private final Path directory;

    private AncestryData(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        AncestryData data = new AncestryData(Path.of(arguments[1]));
        switch (arguments[0]) {
            case "write" -> data.write(/* givesUpOldCluster= */ false);
            case "write-given-up" -> data.write(/* givesUpOldCluster= */ true);
            case "read" -> data.read();
            default -> throw new IllegalArgumentException("Unknown action: " + arguments[0]);
        }
    }

    private void write(boolean givesUpOldCluster) throws IOException, InterruptedException {
        List<String> addresses = formOldCluster();
        Files.write(addressFile(), addresses);
        ClusterId cluster;
        try (Recovery recovery = survivor().recovery()) {
            if (givesUpOldCluster) {
                recovery.giveUpOldCluster();
            }
            cluster = recovery.run().cluster();
        }
        Member recovered = resumeSurvivor(addresses.get(0));
        ReplicatedMap.of(recovered, MAP).put(KEY, "new".getBytes(UTF_8));
        awaitDisplacement(DISPLACED, addresses.get(1));
        StoredData.reportAndAwaitKill(
                List.of(displacementLine(DISPLACED, cluster), describe(recovered), displacementLine(ABSENT, cluster)));
    }

    /** Returns the addresses of the survivor, the displaced member and the absent member, which are all closed. */
    private List<String> formOldCluster() {
        try (Member first = survivor().start(StoredData.LISTEN);
                Member second =
                        lost(DISPLACED).join(StoredData.LISTEN, first.self().address());
                Member third = lost(ABSENT).join(StoredData.LISTEN, first.self().address())) {
            ReplicatedMap.of(first, MAP).put(KEY, "old".getBytes(UTF_8));
            return Stream.of(first, second, third)
                    .map(member -> member.self().address())
                    .toList();
        }
    }

    private void read() throws IOException, InterruptedException {
        List<String> addresses = Files.readAllLines(addressFile());
        StoredData.expectRejection("was replaced by", () -> lost(DISPLACED).resume(addresses.get(1)));
        printDisplacement(DISPLACED);
        try (Member recovered = resumeSurvivor(addresses.get(0))) {
            System.out.println(describe(recovered));
            awaitDisplacement(ABSENT, addresses.get(2));
            printDisplacement(ABSENT);
        }
    }

    /** Starts a member of the old cluster, which stops either during its start or later. */
    private void awaitDisplacement(String name, String address) throws InterruptedException {
        try (Member member = lost(name).resume(address)) {
            StoredData.await("the member '" + name + "' to stop", member.closed()::isDone);
        } catch (RaftException e) {
            if (!String.valueOf(e.getMessage()).contains("was replaced by")) {
                throw e;
            }
        }
    }

    private void printDisplacement(String name) {
        try (Recovery recovery = lost(name).recovery()) {
            System.out.println(displacementLine(name, recovery.displacedBy().orElseThrow()));
        }
    }

    private static String displacementLine(String name, ClusterId successor) {
        return "member '" + name + "' gave way to " + successor;
    }

    private static String describe(Member recovered) {
        byte[] value = ReplicatedMap.of(recovered, MAP).get(KEY).orElseThrow().bytes();
        return "cluster " + recovered.status().cluster() + " has " + new String(value, UTF_8);
    }

    private Member resumeSurvivor(String address) {
        return survivor().electionTimeout(SHORT_ELECTION_TIMEOUT).resume(address);
    }

    private RaftOptions survivor() {
        return ReplicatedMap.register(StoredData.options(StoredData.dataDirectory(directory)), MAP);
    }

    private RaftOptions lost(String name) {
        return survivor().dataDir(directory.resolve(name));
    }

    private Path addressFile() {
        return directory.resolve("addresses");
    }
}
