package dev.pando.rocksdb;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A command's scan must not see the command's later writes, so it reads a pinned {@link Version}. This class pins and
 * unpins those versions for one {@link CommandScope}, whose monitor guards it. Scans without a write between them share
 * a version.
 *
 * <p>A version is unpinned when its last scan ends. But a stream that stops early, as with {@code findFirst}, does not
 * notify its source. So that a long command does not accumulate pins, a version is also unpinned once the garbage
 * collector finds that no scan refers to it.
 */
final class ScanVersions {
    private final OpenDatabase database;
    private final Map<Long, Pin> byNumber = new HashMap<>();
    private final ReferenceQueue<Version> unreachable = new ReferenceQueue<>();

    private static final class Pin extends WeakReference<Version> {
        /** An equal object, with which the version can be unpinned after the scans' object has been collected. */
        final Version copy;

        long scans;

        Pin(Version version, ReferenceQueue<Version> queue) {
            super(version, queue);
            copy = new Version(version.snapshot(), version.number());
        }
    }

    ScanVersions(OpenDatabase database) {
        this.database = database;
    }

    /** Returns the current version. The scan must keep the result reachable. */
    Version acquire() {
        unpinUnreachable();
        Pin current = byNumber.get(database.versionNumber());
        if (current != null) {
            Version shared = current.get();
            if (shared != null) {
                current.scans++;
                return shared;
            }
            unpin(current);
        }
        Version version = database.pin();
        Pin pin = new Pin(version, unreachable);
        pin.scans++;
        byNumber.put(version.number(), pin);
        return version;
    }

    void release(Version version) {
        Pin pin = Objects.requireNonNull(byNumber.get(version.number()));
        pin.scans--;
        if (pin.scans == 0) {
            unpin(pin);
        }
    }

    private void unpinUnreachable() {
        for (Object pin = unreachable.poll(); pin != null; pin = unreachable.poll()) {
            unpin((Pin) pin);
        }
    }

    private void unpin(Pin pin) {
        boolean wasPinned = byNumber.remove(pin.copy.number(), pin);
        if (wasPinned) {
            database.unpin(pin.copy);
        }
    }

    void close() {
        byNumber.values().forEach(pin -> database.unpin(pin.copy));
        byNumber.clear();
    }
}
