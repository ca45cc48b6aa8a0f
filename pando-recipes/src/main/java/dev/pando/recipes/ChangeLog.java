package dev.pando.recipes;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** All changes of some keys of a map after a version, oldest first. Guarded by its {@link MapHistory}. */
final class ChangeLog {
    private final Consumer<MapChange> onEvicted;

    /** The elements before {@link #head} are evicted, and null. */
    private List<MapChange> changes = new ArrayList<>();

    private int head;
    private long bytes;
    private long oldestVersion;

    ChangeLog(long oldestVersion, Consumer<MapChange> onEvicted) {
        this.oldestVersion = oldestVersion;
        this.onEvicted = onEvicted;
    }

    /** Returns the version after which the log is complete. */
    long oldestVersion() {
        return oldestVersion;
    }

    long bytes() {
        return bytes;
    }

    /** @param maxBytes the size to keep besides the changes of the latest version */
    void add(MapChange change, long maxBytes) {
        if (change.version() <= oldestVersion) { // the rest of its version is already evicted
            onEvicted.accept(change);
            return;
        }
        if (bytes > maxBytes && changes.get(changes.size() - 1).version() != change.version()) {
            trimTo(maxBytes);
        }
        changes.add(change);
        bytes += change.bytes();
    }

    /** Evicts the oldest versions, each as a whole. */
    @SuppressWarnings("NullAway") // see changes
    void trimTo(long maxBytes) {
        while (head < changes.size() && (bytes > maxBytes || changes.get(head).version() == oldestVersion)) {
            MapChange oldest = changes.set(head++, null);
            oldestVersion = oldest.version();
            bytes -= oldest.bytes();
            onEvicted.accept(oldest);
        }
        if (head > changes.size() / 2) {
            changes = new ArrayList<>(changes.subList(head, changes.size()));
            head = 0;
        }
    }

    /** Returns the changes after a version. The list is valid until the log changes. */
    List<MapChange> after(long version) {
        int low = head;
        int high = changes.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (changes.get(middle).version() <= version) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return changes.subList(low, changes.size());
    }
}
