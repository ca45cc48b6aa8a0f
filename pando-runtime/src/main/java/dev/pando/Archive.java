package dev.pando;

import dev.pando.archive.ArchiveReader;
import dev.pando.archive.ArchiveStores;
import dev.pando.archive.RestoreTarget;
import dev.pando.backup.NewFile;
import dev.pando.core.membership.ClusterId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Reads the archive that members write if they have the option {@link RaftOptions#archive}. It needs no running member,
 * and changes nothing. Thread-safe.
 *
 * <p>Each method throws {@link IOException} if the store cannot be read, and {@link IllegalArgumentException} if the
 * archive is empty.
 *
 * @apiNote Application API.
 */
public final class Archive implements Closeable {
    private final ArchiveStore store;
    private final ArchiveReader reader;

    /**
     * The state of a cluster after one entry.
     *
     * @param date when the leader appended that entry, by its own clock
     */
    public record Point(ClusterId cluster, long index, Instant date) {
        private static final int ID_DIGITS = 8;

        /** Returns the first digits of the cluster's id. */
        public String briefCluster() {
            return cluster.toString().substring(0, ID_DIGITS);
        }

        /** Returns a text that {@link Archive#find} and {@link RaftOptions#restoreTo} accept. */
        @Override
        public String toString() {
            return briefCluster() + "@" + index;
        }
    }

    /** Consecutive points of one cluster, all of which can be restored. */
    public record Span(Point first, Point last) {}

    /** Follows a long operation, on the caller's thread. */
    @FunctionalInterface
    public interface Progress {
        /** Ignores the progress. */
        Progress NONE = (step, doneBytes, totalBytes) -> {};

        /**
         * @param step a word for people, such as {@code download}
         * @param totalBytes -1 if it is not known
         */
        void update(String step, long doneBytes, long totalBytes);
    }

    private Archive(ArchiveStore store, String location) {
        this.store = store;
        this.reader = new ArchiveReader(store, location);
    }

    /**
     * @param location as for {@link RaftOptions#archive}
     * @throws IllegalArgumentException if the location is invalid, or needs a dependency that is missing
     */
    public static Archive open(String location) {
        String stripped = Objects.requireNonNull(location, "location").strip();
        return new Archive(ArchiveStores.open(stripped), stripped);
    }

    /** Returns what can be restored, oldest first. Two spans of one cluster have a gap between them. */
    public List<Span> spans() throws IOException {
        return reader.spans();
    }

    /**
     * Finds a point.
     *
     * @param point as for {@link RaftOptions#restoreTo}, but a time without a zone is local, and without a date today's
     * @throws IllegalArgumentException also if the text is invalid, or if the archive has no such point or several
     * @throws InvalidDataException if an object is missing or corrupt. The message names the last good point
     */
    public Point find(String point) throws IOException {
        return reader.find(parse(point));
    }

    private static RestoreTarget parse(String point) {
        return RestoreTarget.parse(Objects.requireNonNull(point, "point"), ZoneId.systemDefault());
    }

    /**
     * Passes on the entries around a point, in the order of their clusters and indexes.
     *
     * @param around as for {@link #find}, but a time need not be in the archive
     * @param within how far an entry's date may be from that point's
     * @throws InvalidDataException if an object is corrupt
     */
    public void read(String around, Duration within, BiConsumer<Point, Entry> consumer) throws IOException {
        reader.read(parse(around), within, Objects.requireNonNull(consumer, "consumer"));
    }

    /**
     * Writes an ordinary backup that ends at a point, for example to {@linkplain RaftOptions#restore restore} a copy
     * of the cluster that has another archive.
     *
     * @param file a new file, which appears only once it is complete
     * @throws InvalidDataException as for {@link #find}
     */
    public Backup writeBackup(Point point, Path file, Progress progress) throws IOException {
        return reader.writeBackup(point, backup -> NewFile.write(file, backup), progress);
    }

    /** Reads every object, and returns a description of each that is corrupt or missing. */
    public List<String> verify(Progress progress) throws IOException {
        return reader.verify(progress);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
