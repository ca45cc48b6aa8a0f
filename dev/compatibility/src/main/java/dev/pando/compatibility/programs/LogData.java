package dev.pando.compatibility.programs;

import static dev.pando.compatibility.programs.StoredData.LISTEN;
import static dev.pando.compatibility.programs.StoredData.digest;
import static dev.pando.compatibility.programs.StoredData.options;
import static dev.pando.compatibility.programs.StoredData.payload;

import dev.pando.Appended;
import dev.pando.ClientSession;
import dev.pando.Entry;
import dev.pando.Member;
import dev.pando.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Writes or reads a raw log, and prints its content. Arguments: the action and the scenario's directory.
 *
 * <p>{@code write} leaves a whole log and a backup of it; {@code write-compacted} leaves a snapshot and entries after
 * it, and {@code write-compacted-backup} also a backup of them.
 * {@code read} resumes the data directory and continues its log; {@code restore} starts a new cluster from the backup.
 */
public final class LogData {
    private static final int BATCH = 100;

    private final Path directory;
    private final List<String> content = new ArrayList<>();

    private LogData(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] args) throws IOException {
        LogData data = new LogData(Path.of(args[1]));
        switch (args[0]) {
            case "write" -> data.writeWithBackup();
            case "write-compacted" -> data.writeCompacted(false);
            case "write-compacted-backup" -> data.writeCompacted(true);
            case "read" -> data.read();
            case "restore" -> data.restore();
            default -> throw new IllegalArgumentException("Unknown action: " + args[0]);
        }
    }

    private void writeWithBackup() throws IOException {
        Member member = options(StoredData.dataDirectory(directory)).start(LISTEN);
        appendInSession(member);
        append(member, 1);
        StoredData.backUp(member, backupFile());
        StoredData.reportAndAwaitKill(content);
    }

    private void writeCompacted(boolean withBackup) throws IOException {
        Member member = options(StoredData.dataDirectory(directory)).start(LISTEN);
        appendInSession(member);
        Appended last = append(member, 1);
        List<byte[]> events = payloads(1 + BATCH);
        member.log().compact(last.index(), events);
        content.clear();
        content.add(snapshotLine(last.index(), last.term()));
        events.forEach(event -> content.add(eventLine(event)));
        append(member, 1 + 2 * BATCH);
        if (withBackup) {
            StoredData.backUp(member, backupFile());
        }
        StoredData.reportAndAwaitKill(content);
    }

    /** Continues the log, which then has segments of both builds' formats, and reads it after another restart. */
    private void read() throws IOException {
        try (Member member = options(StoredData.dataDirectory(directory)).resume(LISTEN)) {
            // The stored session must recognize the retry as a duplicate. Otherwise the log gains an entry.
            member.clientSession(Files.readString(sessionFile()))
                    .append(1, List.of(payload(0)))
                    .join();
            // After a rise of the protocol level, the log writer may use the old format for two more batches.
            for (int batch = 0; batch < 3; batch++) {
                append(member, 1);
            }
        }
        try (Member member = options(StoredData.dataDirectory(directory)).resume(LISTEN)) {
            List<String> lines = lines(member);
            int inherited = lines.size() - content.size();
            if (!lines.subList(inherited, lines.size()).equals(content)) {
                throw new IllegalStateException("The log does not end with the entries that the reader appended.");
            }
            lines.subList(0, inherited).forEach(System.out::println);
        }
    }

    private void restore() {
        try (Member member = options(directory.resolve("restored")).restore(LISTEN, backupFile())) {
            lines(member).forEach(System.out::println);
        }
    }

    private void appendInSession(Member member) throws IOException {
        ClientSession session = member.openClientSession(Duration.ofMinutes(10)).join();
        Files.writeString(sessionFile(), session.id());
        Appended appended = session.append(1, List.of(payload(0))).join().get(0);
        content.add(entryLine(appended.index(), appended.term(), payload(0)));
    }

    /** Appends a batch and returns the position of its last entry. */
    private Appended append(Member member, int firstNumber) {
        List<byte[]> payloads = payloads(firstNumber);
        List<Appended> positions = member.log().appendAll(payloads);
        for (int i = 0; i < BATCH; i++) {
            content.add(entryLine(positions.get(i).index(), positions.get(i).term(), payloads.get(i)));
        }
        return positions.get(BATCH - 1);
    }

    /** Describes the snapshot and all later data entries. A new append marks the end and shows that writes still work. */
    private static List<String> lines(Member member) {
        List<String> lines = new ArrayList<>();
        long endIndex = member.log().append(new byte[0]).index();
        try (Replay replay = member.log().listenFromSnapshot()) {
            replay.snapshot().ifPresent(snapshot -> {
                lines.add(snapshotLine(snapshot.index(), snapshot.term()));
                snapshot.forEach(event -> lines.add(eventLine(event)));
            });
            for (Entry entry : replay.entries()) {
                if (entry.index() == endIndex) {
                    break;
                }
                if (entry.kind() == Entry.Kind.DATA) {
                    lines.add(entryLine(entry.index(), entry.term(), entry.payload()));
                }
            }
        }
        return lines;
    }

    private static List<byte[]> payloads(int firstNumber) {
        return IntStream.range(firstNumber, firstNumber + BATCH)
                .mapToObj(StoredData::payload)
                .toList();
    }

    private static String snapshotLine(long index, long term) {
        return "snapshot up to " + index + " of term " + term;
    }

    private static String eventLine(byte[] event) {
        return "snapshot event: " + digest(event);
    }

    private static String entryLine(long index, long term, byte[] payload) {
        return "entry " + index + " of term " + term + ": " + digest(payload);
    }

    private Path sessionFile() {
        return directory.resolve("session");
    }

    private Path backupFile() {
        return directory.resolve("backup");
    }
}
