package dev.pando.storage.snapshot;

import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.format.CheckpointInput;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.Manifest.Item;
import dev.pando.storage.snapshot.format.Manifest.Kind;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which of a group's stored {@linkplain Checkpoint checkpoint} files are in use, and which are corrupt.
 *
 * <p>Consecutive snapshots share their immutable files, so a file cannot simply be deleted with its snapshot. A reader,
 * writer or transfer <i>pins</i> the files that it needs, by their ids. {@link SnapshotDirectory} deletes a file only
 * when {@link #isUsed} is false.
 *
 * <p>Thread-safe. Its monitor is never held during I/O. It is taken after that of {@link SnapshotDirectory}, and before
 * that of {@link CurrentSnapshot}.
 */
final class CheckpointFiles {

    private final Disk disk;
    private final Path folder;
    private final CurrentSnapshot current;

    // All guarded by this.
    private Manifest manifest = Manifest.EMPTY;
    private Set<String> currentIds = Set.of();

    /** The ids of the pinned files, by the object that has pinned them. */
    private final IdentityHashMap<Object, Set<String>> pins = new IdentityHashMap<>();

    /** The files of an interrupted transfer, which the next one may need. */
    private Set<String> leftovers = Set.of();

    /** The files that transfers have verified since the current snapshot, so that a retry does not read them again. */
    private final Set<String> verified = new HashSet<>();

    /** The size of the current snapshot with its checkpoint files. */
    private volatile long totalBytes;

    /** Like {@link #totalBytes}, without the immutable files that cost only a hard link. */
    private volatile long copiedBytes;

    /**
     * The latest corruption of a file that a running state machine may share through a hard link; null if there was
     * none. It stays set after a repair.
     */
    private volatile @Nullable CorruptLogException sharedCorruption;

    CheckpointFiles(Disk disk, Path folder, CurrentSnapshot current) {
        this.disk = disk;
        this.folder = folder;
        this.current = current;
    }

    synchronized void setCurrent(SnapshotStore.Snapshot snapshot, Manifest next) {
        current.set(snapshot);
        manifest = next;
        currentIds = next.items().isEmpty() ? Set.of() : next.ids();
        leftovers = Set.of();
        verified.clear();
        totalBytes = snapshot.fileBytes() + next.bytes(item -> true);
        copiedBytes = snapshot.fileBytes() + next.bytes(item -> item.kind() == Kind.MUTABLE || !item.isLinked());
    }

    long totalBytes() {
        return totalBytes;
    }

    long copiedBytes() {
        return copiedBytes;
    }

    @Nullable CorruptLogException sharedCorruption() {
        return sharedCorruption;
    }

    synchronized boolean isCurrent(Item item) {
        return currentIds.contains(item.id());
    }

    /** Pins the current snapshot's files, and returns their list. */
    synchronized Manifest pinCurrent(Object holder) {
        pin(holder, currentIds);
        return manifest;
    }

    synchronized void pin(Object holder, Set<String> ids) {
        if (!ids.isEmpty()) {
            pins.computeIfAbsent(holder, key -> new HashSet<>()).addAll(ids);
        }
    }

    synchronized void unpin(Object holder) {
        pins.remove(holder);
    }

    /** Keeps files until the next snapshot, or the next call. */
    synchronized void keepForRetry(Set<String> ids) {
        leftovers = ids;
        verified.retainAll(ids);
    }

    synchronized boolean isUsed(String id) {
        return currentIds.contains(id)
                || leftovers.contains(id)
                || pins.values().stream().anyMatch(ids -> ids.contains(id));
    }

    Path pathOf(String id) {
        return SnapshotNames.checkpointFile(folder, id);
    }

    CheckpointInput open(Item item, boolean bypassCache) throws IOException {
        return new CheckpointInput(disk, folder, item, bypassCache, corruption -> markCorrupt(item, corruption));
    }

    /** Reads a whole file, and throws {@link CorruptLogException} if it is corrupt. */
    void verify(Item item, Runnable abortCheck) throws IOException {
        try (CheckpointInput in = open(item, /* bypassCache= */ false)) {
            in.copyTo(OutputStream.nullOutputStream(), abortCheck);
        }
    }

    /** Returns whether an intact copy of a pinned file is stored. Reads the file unless it is already verified. */
    boolean verifyStoredCopy(Item item) throws IOException {
        if (!disk.exists(pathOf(item.id()))) {
            return false;
        }
        synchronized (this) {
            if (verified.contains(item.id())) {
                return true;
            }
        }
        try (CheckpointInput in = open(item, /* bypassCache= */ true)) {
            in.copyTo(OutputStream.nullOutputStream(), () -> {});
        } catch (CorruptLogException e) {
            return false;
        }
        markVerified(item);
        return true;
    }

    synchronized void markVerified(Item item) {
        verified.add(item.id());
    }

    /** Marks a snapshot as corrupt although its checksums match, if it is still the current one. */
    synchronized void condemn(SnapshotStore.Snapshot snapshot, CorruptLogException corruption) {
        if (snapshot.equals(current.get())) {
            current.markCorrupt(snapshot);
            sharedCorruption = corruption;
        }
    }

    private synchronized void markCorrupt(Item item, CorruptLogException corruption) {
        verified.remove(item.id());
        if (isCurrent(item)) {
            current.markCorrupt(Objects.requireNonNull(current.get()));
            if (item.kind() == Kind.IMMUTABLE) {
                sharedCorruption = corruption;
            }
        }
    }
}
