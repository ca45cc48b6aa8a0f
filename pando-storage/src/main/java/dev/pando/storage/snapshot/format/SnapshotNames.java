package dev.pando.storage.snapshot.format;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.DurableFiles;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file names in a group's snapshot directory. */
public final class SnapshotNames {
    private static final String SNAPSHOT = ".snapshot";
    private static final String SET_ASIDE = ".damaged";
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.(?:snapshot|damaged)");
    private static final String CHECKPOINT = ".file";
    private static final String PARTIAL_CHECKPOINT = ".file-part";

    /** The data received so far of another member's snapshot. */
    public static final String INCOMING = "incoming.part";

    /** The transfer checkpoint: which snapshot is being received, and how much of it is durable. */
    public static final String INCOMING_STATE = "incoming.state";

    private SnapshotNames() {}

    /**
     * A parsed snapshot file name. A snapshot is <i>set aside</i> if it was marked as corrupt and is no longer read.
     */
    public record Named(String name, long index, long term, boolean isSetAside) {
        /** Checks that the snapshot found in the file is the one that this name describes. */
        public void checkMatches(SnapshotPoint point, Path path) throws StorageException {
            if (point.index() != index || point.term() != term) {
                throw new StorageException(path + " contains the snapshot of entry " + point.index() + ", term "
                        + point.term() + ", which does not match its name: the file was renamed or misplaced.");
            }
        }
    }

    public static Path folder(Path group) {
        return group.resolve("snapshots");
    }

    public static Path snapshot(Path folder, long index, long term) {
        return folder.resolve("%016x-%016x".formatted(index, term) + SNAPSHOT);
    }

    /** Returns the name for a snapshot that is corrupt and could not be replaced. */
    public static Path setAside(Path folder, long index, long term) {
        return folder.resolve("%016x-%016x".formatted(index, term) + SET_ASIDE);
    }

    /** Returns a temporary name, used until the file is complete. Start-up deletes such files. */
    public static Path unfinished(Path folder, long index, long term, long number) {
        return folder.resolve(
                String.format(Locale.ROOT, "%016x-%016x-%d", index, term, number) + DurableFiles.UNFINISHED);
    }

    public static Path checkpointFile(Path folder, String id) {
        return folder.resolve(id + CHECKPOINT);
    }

    /** Returns the name of a checkpoint file while it is being received. */
    public static Path partialCheckpointFile(Path folder, String id) {
        return folder.resolve(id + PARTIAL_CHECKPOINT);
    }

    /** Returns the id in the name of a complete or partial checkpoint file; null for any other name. */
    public static @Nullable String checkpointFileId(String name) {
        return name.endsWith(CHECKPOINT) || name.endsWith(PARTIAL_CHECKPOINT)
                ? name.substring(0, name.lastIndexOf('.'))
                : null;
    }

    /** Returns whether a name is that of a complete snapshot or checkpoint file, which is never written again. */
    public static boolean isFinished(String name) {
        return NAME.matcher(name).matches() || name.endsWith(CHECKPOINT);
    }

    public static boolean isUnfinished(String name) {
        return name.endsWith(DurableFiles.UNFINISHED) && !name.equals(DurableFiles.CEILINGS_MARKER);
    }

    public static boolean isIncoming(String name) {
        return name.equals(INCOMING) || name.equals(INCOMING_STATE);
    }

    /** Parses a file name; returns null if it is not the name of a snapshot. */
    public static @Nullable Named parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        long index = Long.parseUnsignedLong(parts.group(1), 16);
        long term = Long.parseUnsignedLong(parts.group(2), 16);
        return new Named(name, index, term, name.endsWith(SET_ASIDE));
    }
}
