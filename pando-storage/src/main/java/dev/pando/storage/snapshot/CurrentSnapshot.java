package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.store.SnapshotStore.Snapshot;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which of a group's snapshots is current (the one in use), whether it is corrupt, and how many readers each
 * snapshot file has.
 *
 * <p>Thread-safe. Its monitor is never held during I/O, and is taken after that of {@link SnapshotDirectory}. The
 * current snapshot changes only while both are held.
 */
final class CurrentSnapshot {
    private @Nullable Snapshot current;

    /** The snapshot that a reader most recently found corrupt. */
    private @Nullable Snapshot knownCorrupt;

    /** The number of open readers by file. A file may be deleted only after all its readers have released it. */
    private final Map<Path, Integer> refCounts = new HashMap<>();

    synchronized @Nullable Snapshot get() {
        return current;
    }

    /** Returns the position that the current snapshot covers; {@link SnapshotPoint#NONE} if there is no snapshot. */
    synchronized SnapshotPoint point() {
        return current == null ? SnapshotPoint.NONE : current.point();
    }

    synchronized void set(Snapshot snapshot) {
        current = snapshot;
        knownCorrupt = null; // the new snapshot may be equal to the corrupt one
    }

    synchronized boolean isCorrupt() {
        return current != null && current.equals(knownCorrupt);
    }

    synchronized void markCorrupt(Snapshot snapshot) {
        knownCorrupt = snapshot;
    }

    synchronized void markIntact(Snapshot snapshot) {
        knownCorrupt = snapshot.equals(knownCorrupt) ? null : knownCorrupt;
    }

    /** Returns the current snapshot, if any, and keeps its file from being deleted until {@link #release}. */
    synchronized @Nullable Snapshot retain(Function<Snapshot, Path> pathOf) {
        if (current != null) {
            refCounts.merge(pathOf.apply(current), 1, Integer::sum);
        }
        return current;
    }

    synchronized void release(Path path) {
        refCounts.computeIfPresent(path, (key, count) -> count == 1 ? null : count - 1);
    }

    synchronized boolean isRetained(Path path) {
        return refCounts.containsKey(path);
    }
}
