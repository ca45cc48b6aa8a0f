package dev.pando.compatibility.programs;

import static dev.pando.compatibility.programs.StoredData.LISTEN;

import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes or reads the state of a set of state machines, and prints the state. Arguments: the action, the set, and the
 * scenario's directory. Several sets, separated by commas, share one member.
 *
 * <p>{@code write} leaves a snapshot, a compacted log, and commands of every state machine after the snapshot. For the
 * sets {@code level-3}, {@code on-disk} and {@code services}, it also leaves a backup. {@code write-log-only} takes no
 * snapshot. {@code read} resumes the data directory; {@code restore} starts a new cluster from the backup.
 */
public final class RecipeData {
    /** A snapshot follows each round but the last. Only the second snapshot lets the member compact its log. */
    static final int LAST_ROUND = 2;

    private static final Set<String> SETS_WITH_BACKUP = Set.of("level-3", "on-disk", "services");

    private RecipeData() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        String action = args[0];
        Path directory = Path.of(args[2]);
        Path backup = directory.resolve("backup");
        List<String> sets = List.of(args[1].split(",", -1));
        List<RecipeSample> samples =
                sets.stream().flatMap(set -> samples(set, directory).stream()).toList();
        RaftOptions options = StoredData.options(
                action.equals("restore") ? directory.resolve("restored") : StoredData.dataDirectory(directory));
        for (RecipeSample sample : samples) {
            options = sample.register(options);
        }
        switch (action) {
            case "write", "write-log-only" -> {
                Member member = write(options, samples, /* takesSnapshots= */ action.equals("write"));
                if (sets.stream().anyMatch(SETS_WITH_BACKUP::contains)) {
                    StoredData.backUp(member, backup);
                }
                StoredData.reportAndAwaitKill(samples.stream()
                        .flatMap(sample -> sample.acknowledged().stream())
                        .toList());
            }
            case "read" -> printAndClose(options.resume(LISTEN), samples);
            case "restore" -> printAndClose(options.restore(LISTEN, backup), samples);
            default -> throw new IllegalArgumentException("Unknown action: " + action);
        }
    }

    private static List<RecipeSample> samples(String set, Path directory) {
        return switch (set) {
            case "level-1" ->
                List.of(
                        new MapSample(),
                        new CounterSample(),
                        new LockSample(),
                        new ElectionSample(),
                        new QueueSample(directory.resolve("leases")));
            case "level-2" -> List.of(new MapHistorySample(), new DeadLetterSample());
            case "level-3" -> List.of(new QuotaSample(), new LockSessionSample());
            case "level-4" ->
                List.of(
                        new CounterSample(), // gives the earlier rounds something to take a snapshot of
                        new BatchedRenewalSample(),
                        new ConfirmationSample(directory.resolve("confirmations")));
            case "halts" -> List.of(new HaltSample());
            case "on-disk" -> List.of(new FilesSample(), new RocksSample());
            case "services" -> List.of(new ServicesSample());
            case "service-skips" -> List.of(new SkippedBatchSample(), new ServicesSample());
            case "transactions" -> List.of(new TransactionsSample());
            case "indexes" -> IndexSample.onEachStore();
            case "agendas" -> AgendaSample.onEachStore();
            default -> throw new IllegalArgumentException("Unknown set: " + set);
        };
    }

    private static Member write(RaftOptions options, List<RecipeSample> samples, boolean takesSnapshots)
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
        for (int round = 0; round <= LAST_ROUND; round++) {
            if (round > 0 && takesSnapshots) {
                snapshotDue.set(true);
                snapshotsTaken.acquire();
            }
            for (RecipeSample sample : samples) {
                sample.write(member, round);
            }
        }
        return member;
    }

    private static void printAndClose(Member member, List<RecipeSample> samples)
            throws IOException, InterruptedException {
        try (member) {
            for (RecipeSample sample : samples) {
                sample.read(member).forEach(System.out::println);
            }
        }
    }
}
