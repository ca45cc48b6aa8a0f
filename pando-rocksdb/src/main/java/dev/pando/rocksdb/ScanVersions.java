package dev.pando.rocksdb;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The versions that the scans of one command read. Scans without a write between them share one. A stream does not tell
 * its source that {@code findFirst} has ended it, so a version is also unpinned once the garbage collector finds it
 * unreachable. Guarded by the monitor of its {@link Transaction}.
 */
final class ScanVersions {
    private final Database database;
    private final Map<Long, Pin> byNumber = new HashMap<>();
    private final ReferenceQueue<Version> unreachable = new ReferenceQueue<>();

    private static final class Pin extends WeakReference<Version> {
        final Version copy;
        long scans;

        Pin(Version version, ReferenceQueue<Version> queue) {
            super(version, queue);
            copy = new Version(version.snapshot(), version.number());
        }
    }

    ScanVersions(Database database) {
        this.database = database;
    }

    /** Returns the current version. The scan must keep the result reachable. */
    Version acquire() {
        for (Object pin = unreachable.poll(); pin != null; pin = unreachable.poll()) {
            unpin((Pin) pin);
        }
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
