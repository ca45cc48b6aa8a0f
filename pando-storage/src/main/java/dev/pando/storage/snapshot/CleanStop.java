package dev.pando.storage.snapshot;

import dev.pando.storage.Disk;
import dev.pando.storage.files.ChecksummedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records that a state machine's directory was closed cleanly, and where in the log its files stand. The next start can
 * then use those files instead of a checkpoint and a replay.
 *
 * <p>The record is a file in that directory. It is written only once the other files are durable, and is durably
 * deleted before they change again. {@code docs/reference/storage-format.md} describes its lines.
 *
 * @param cluster the cluster's id, which a recovery or a restore changes
 * @param snapshotIndex the index of the member's snapshot at the stop
 * @param index the last entry that the files include
 * @param term the term of that entry
 * @param replayNanos the estimated time that a replay from the snapshot would take
 * @param code describes the code that has applied the entries, on one line
 */
public record CleanStop(String cluster, long snapshotIndex, long index, long term, long replayNanos, String code) {
    static final String FILE_NAME = "pando-clean-stop";

    private static final String TITLE = "pando-clean-stop ";
    private static final String FORMAT = "1";
    private static final String FILE = "file";

    /** Reading a larger file would delay the start, so its modification time stands in for its checksum. */
    private static final long MAX_CHECKSUMMED_BYTES = 64 << 20;

    public static boolean existsIn(Path directory) {
        return LocalFiles.exists(directory.resolve(FILE_NAME));
    }

    /** Makes the files of a closed store durable, and then adds this record. The directory has no subdirectories. */
    public void writeTo(Disk disk, Path directory) throws IOException {
        for (String name : disk.list(directory)) {
            try (Disk.File file = disk.open(directory.resolve(name))) {
                file.sync();
            }
        }
        disk.syncDirectory(directory);
        byte[] bytes = encode(describeFiles(disk, directory));
        try (Disk.File file = disk.create(directory.resolve(FILE_NAME))) {
            file.write(ByteBuffer.wrap(bytes), 0);
            file.sync();
        }
        disk.syncDirectory(directory);
    }

    private byte[] encode(List<String> files) {
        StringJoiner text = new StringJoiner("\n", "", "\n");
        text.add(TITLE + FORMAT);
        text.add("cluster " + cluster);
        text.add("snapshot " + snapshotIndex);
        text.add("index " + index);
        text.add("term " + term);
        text.add("replay-nanos " + replayNanos);
        text.add("code " + code);
        files.forEach(file -> text.add(FILE + " " + file));
        return ChecksummedText.encode(text.toString());
    }

    /**
     * Reads and durably deletes the record in a directory.
     *
     * @return null if the record is torn or has another format, or if the files have changed since it was written
     */
    public static @Nullable CleanStop takeFrom(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(FILE_NAME);
        ChecksummedText text = ChecksummedText.read(disk, path, TITLE, FORMAT);
        disk.delete(path);
        disk.syncDirectory(directory);
        if (text == null) {
            return null;
        }
        if (!text.values(FILE).equals(describeFiles(disk, directory))) {
            return null;
        }
        return new CleanStop(
                text.required("cluster"),
                Long.parseLong(text.required("snapshot")),
                Long.parseLong(text.required("index")),
                Long.parseLong(text.required("term")),
                Long.parseLong(text.required("replay-nanos")),
                text.required("code"));
    }

    private static List<String> describeFiles(Disk disk, Path directory) throws IOException {
        List<String> files = new ArrayList<>();
        for (String name : new TreeSet<>(disk.list(directory))) {
            LocalFiles.Stamp stamp = LocalFiles.stampOf(directory.resolve(name), MAX_CHECKSUMMED_BYTES);
            files.add(stamp.bytes() + " " + stamp.version() + " " + name);
        }
        return files;
    }
}
