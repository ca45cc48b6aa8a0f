package dev.pando.compatibility.programs;

import static dev.pando.compatibility.programs.StoredData.LISTEN;

import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes or reads the state of every recipe, and prints the state. Arguments: {@code write} or {@code read}, and the
 * scenario's directory. The writer leaves a snapshot, a compacted log, and commands of every recipe after the snapshot.
 * With the suffix {@code -level-2}, an action covers the state that needs protocol level 2 instead.
 */
public final class RecipeData {
    /** A snapshot follows each round but the last. Only the second snapshot lets the member compact its log. */
    private static final int ROUNDS = 3;

    private RecipeData() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Path.of(args[1]);
        List<RecipeSample> samples = args[0].endsWith("-level-2")
                ? List.of(new MapHistorySample(), new DeadLetterSample())
                : List.of(
                        new MapSample(),
                        new CounterSample(),
                        new LockSample(),
                        new ElectionSample(),
                        new QueueSample(directory.resolve("leases")));
        RaftOptions options =
                Raft.options().dataDir(StoredData.dataDirectory(directory)).segmentBytes(StoredData.SEGMENT_BYTES);
        for (RecipeSample sample : samples) {
            options = sample.register(options);
        }
        switch (args[0]) {
            case "write", "write-level-2" -> write(options, samples);
            case "read", "read-level-2" -> read(options, samples);
            default -> throw new IllegalArgumentException("Unknown action: " + args[0]);
        }
    }

    private static void write(RaftOptions options, List<RecipeSample> samples)
            throws IOException, InterruptedException {
        AtomicBoolean snapshotDue = new AtomicBoolean();
        Semaphore snapshotsTaken = new Semaphore(0);
        Member member =
                options.compaction(situation -> snapshotDue.getAndSet(false)).start(LISTEN);
        member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.SNAPSHOT_TAKEN) {
                snapshotsTaken.release();
            }
        });
        for (int round = 0; round < ROUNDS; round++) {
            if (round > 0) {
                snapshotDue.set(true);
                snapshotsTaken.acquire();
            }
            for (RecipeSample sample : samples) {
                sample.write(member, round);
            }
        }
        List<String> content = new ArrayList<>();
        samples.forEach(sample -> content.addAll(sample.acknowledged()));
        StoredData.reportAndAwaitKill(content);
    }

    private static void read(RaftOptions options, List<RecipeSample> samples) throws IOException {
        try (Member member = options.resume(LISTEN)) {
            for (RecipeSample sample : samples) {
                sample.read(member).forEach(System.out::println);
            }
        }
    }
}
