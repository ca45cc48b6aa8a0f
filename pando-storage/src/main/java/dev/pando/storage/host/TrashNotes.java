package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The small files that describe a {@link Trash}: a note for each replica, and the clock. The replicas do not depend on
 * them, so an unreadable file counts as missing. One thread at a time may write.
 */
record TrashNotes(Disk disk, Path directory) {
    private static final String TITLE = "pando-trash ";
    private static final String FORMAT = "1";
    private static final String SUFFIX = ".note";
    private static final String CLOCK = "clock";

    /**
     * Why and when a replica was trashed.
     *
     * @param wallMs the time since the epoch, only for display; or {@link #UNKNOWN_TIME}
     * @param clockMs the reading of the trash's clock
     */
    record Note(String reason, long wallMs, long clockMs) {
        static final long UNKNOWN_TIME = 0;
    }

    /** Returns a replica's note; null if it is missing or unreadable. */
    @Nullable Note read(ReplicaName name) {
        try {
            ChecksummedText text = readText(name + SUFFIX);
            return new Note(
                    text.required("reason"),
                    Long.parseLong(text.required("time")),
                    Long.parseLong(text.required(CLOCK)));
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    void write(ReplicaName name, Note note) throws IOException {
        String reason = note.reason().replaceAll("\\R", " ");
        writeText(name + SUFFIX, "reason " + reason + "\ntime " + note.wallMs() + "\nclock " + note.clockMs() + "\n");
    }

    void delete(ReplicaName name) throws IOException {
        disk.delete(directory.resolve(name + SUFFIX));
        disk.delete(directory.resolve(name + SUFFIX + DurableFiles.UNFINISHED));
    }

    /** Returns 0 if the clock was never saved, or is lost. */
    long readClockMs() {
        try {
            return Long.parseLong(readText(CLOCK).required(CLOCK));
        } catch (IOException | IllegalArgumentException e) {
            return 0;
        }
    }

    void writeClock(long clockMs) throws IOException {
        writeText(CLOCK, "clock " + clockMs + "\n");
    }

    private ChecksummedText readText(String file) throws IOException {
        return ChecksummedText.readIntact(disk, directory.resolve(file), TITLE, FORMAT);
    }

    private void writeText(String file, String lines) throws IOException {
        disk.createDirectories(directory);
        DurableFiles.replace(disk, directory, file, ChecksummedText.encode(TITLE + FORMAT + "\n" + lines));
    }
}
