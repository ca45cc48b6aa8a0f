package dev.pando.recipes;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The recent changes of a map, or of a range of its keys, oldest first. Watches and listings read them.
 *
 * <p>A <i>version</i> is the log index of a command or expiry, and may have several changes. The log holds every change
 * after {@link #oldestVersion()}. To stay within a size, it evicts the oldest versions, each as a whole. Guarded by the
 * monitor of its {@link MapHistory}.
 */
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

    /**
     * Appends a change. The log is trimmed only before the first change of a version.
     *
     * @param maxBytes the size to keep besides the changes of the latest version
     */
    void add(MapChange change, long maxBytes) {
        if (change.version() <= oldestVersion) { // the rest of its version is already evicted
            onEvicted.accept(change);
            return;
        }
        if (bytes > maxBytes && change.version() != latestVersion()) {
            trimTo(maxBytes);
        }
        changes.add(change);
        bytes += change.bytes();
    }

    private long latestVersion() {
        return changes.get(changes.size() - 1).version();
    }

    /** Evicts the oldest versions, each as a whole, until the log has at most this size. */
    @SuppressWarnings("NullAway") // evicted elements are null, and never read
    void trimTo(long maxBytes) {
        while (head < changes.size()) {
            MapChange oldest = changes.get(head);
            boolean isVersionPartlyEvicted = oldest.version() == oldestVersion;
            if (bytes <= maxBytes && !isVersionPartlyEvicted) {
                break;
            }
            changes.set(head, null);
            head++;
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
