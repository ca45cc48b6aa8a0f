package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.core.membership.MemberId;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A program that checks whether one build can use a witness's directory that another build has written. The scenario's
 * data directory is the witness's. Arguments: an action and the scenario's directory.
 *
 * <p>{@code write} runs two full members and a witness, which copies a snapshot. The second full member misses the last
 * writes. {@code read} resumes only that member and the witness, so those writes must come from the witness.
 * {@code recover} turns the witness's directory into that of a full member.
 */
public final class WitnessData {
    private static final String MAP = "map";
    private static final int KEYS_PER_STEP = 30;

    /** The reader waits for an election. Its result does not depend on how many there are. */
    private static final Duration SHORT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private final Path directory;

    private WitnessData(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        WitnessData data = new WitnessData(Path.of(arguments[1]));
        switch (arguments[0]) {
            case "write" -> data.write();
            case "read" -> data.read();
            case "recover" -> data.recover();
            default -> throw new IllegalArgumentException("Unknown action: " + arguments[0]);
        }
    }

    private void write() throws IOException, InterruptedException {
        Member leader = fullMember(directory.resolve("leader")).start(StoredData.LISTEN);
        String via = leader.self().address();
        Member lagging = fullMember(laggingData()).join(StoredData.LISTEN, via);
        Member witness = witness().join(StoredData.LISTEN, via);
        Files.write(
                addressFile(), List.of(lagging.self().address(), witness.self().address()));

        List<String> acknowledged = new ArrayList<>();
        put(leader, acknowledged);
        leader.compactAsync().join();
        // The witness copies that snapshot by itself. It rejects `compact` until it has the leader's first status.
        StoredData.await(
                "the witness's snapshot",
                () -> witness.status().vitals().storage().snapshotIndex() > 0);
        lagging.close();
        put(leader, acknowledged);
        StoredData.reportAndAwaitKill(acknowledged);
    }

    private static void put(Member member, List<String> acknowledged) {
        for (int i = 0; i < KEYS_PER_STEP; i++) {
            int number = acknowledged.size();
            byte[] value = StoredData.payload(number);
            long version = ReplicatedMap.of(member, MAP).put("key-" + number, value);
            acknowledged.add(line(version, value));
        }
    }

    private void read() throws IOException {
        List<String> addresses = Files.readAllLines(addressFile());
        StoredData.expectRejection("witness", () -> fullMember(witnessData()).resume(addresses.get(1)));
        try (Member witness = witness().electionTimeout(SHORT_ELECTION_TIMEOUT).resume(addresses.get(1));
                Member lagging = fullMember(laggingData())
                        .electionTimeout(SHORT_ELECTION_TIMEOUT)
                        .resume(addresses.get(0))) {
            print(lagging);
            List<MemberId> listed =
                    lagging.roster().witnesses().stream().map(Peer::id).toList();
            if (!listed.equals(List.of(witness.self().id()))) {
                throw new IllegalStateException("The roster lists the witnesses " + listed + ".");
            }
        }
    }

    private void recover() {
        RaftOptions options = fullMember(witnessData());
        try (Recovery recovery = options.recovery()) {
            recovery.run();
        }
        try (Member member = options.resume(StoredData.LISTEN)) {
            print(member);
        }
    }

    private static void print(Member member) {
        ReplicatedMap map = ReplicatedMap.of(member, MAP).withTimeout(StoredData.TIMEOUT);
        long size = map.size();
        for (int number = 0; number < size; number++) {
            var value = map.get("key-" + number).orElseThrow();
            System.out.println(line(value.version(), value.bytes()));
        }
    }

    private static String line(long version, byte[] value) {
        return "version " + version + ": " + StoredData.digest(value);
    }

    private static RaftOptions fullMember(Path data) {
        return ReplicatedMap.register(StoredData.options(data), MAP);
    }

    private RaftOptions witness() {
        return StoredData.options(witnessData()).witness();
    }

    private Path witnessData() {
        return StoredData.dataDirectory(directory);
    }

    private Path laggingData() {
        return directory.resolve("lagging");
    }

    private Path addressFile() {
        return directory.resolve("addresses");
    }
}
