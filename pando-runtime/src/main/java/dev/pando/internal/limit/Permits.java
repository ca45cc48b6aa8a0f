package dev.pando.internal.limit;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many callers do something at once, separately for each key. Requests are granted in FIFO order,
 * and nothing blocks. Thread-safe.
 */
public final class Permits {
    private final int perKey;

    /** Only the keys that have a granted permit. Guarded by this. */
    private final Map<String, Line> lines = new HashMap<>();

    private static final class Line {
        final Set<Permit> waiting = new LinkedHashSet<>();
        int granted;
    }

    public Permits(int perKey) {
        this.perKey = perKey;
    }

    /** @param onGranted runs at most once, on any thread and possibly before this method returns; must not block */
    public Permit request(String key, Consumer<Permit> onGranted) {
        Permit permit = new Permit(key, onGranted);
        synchronized (this) {
            if (!tryGrant(permit)) {
                lineOf(key).waiting.add(permit);
                return permit;
            }
        }
        onGranted.accept(permit);
        return permit;
    }

    /** Returns a granted permit, or null if none is free. */
    public synchronized @Nullable Permit tryAcquire(String key) {
        Permit permit = new Permit(key, granted -> {});
        return tryGrant(permit) ? permit : null;
    }

    private boolean tryGrant(Permit permit) {
        Line line = lineOf(permit.key);
        if (line.granted == perKey) {
            return false;
        }
        line.granted++;
        return true;
    }

    private Line lineOf(String key) {
        return lines.computeIfAbsent(key, absent -> new Line());
    }

    /** Returns the permit that is granted in this one's place, if any. */
    private synchronized @Nullable Permit remove(Permit permit) {
        if (permit.isReleased) {
            return null;
        }
        permit.isReleased = true;
        Line line = lineOf(permit.key);
        if (line.waiting.remove(permit)) {
            return null;
        }
        if (line.waiting.isEmpty()) {
            if (--line.granted == 0) {
                lines.remove(permit.key);
            }
            return null;
        }
        Permit next = line.waiting.iterator().next();
        line.waiting.remove(next);
        return next;
    }

    /** A permit, granted or still awaited. */
    public final class Permit {
        private final String key;
        private final Consumer<Permit> onGranted;

        /** Guarded by the enclosing instance. */
        private boolean isReleased;

        private Permit(String key, Consumer<Permit> onGranted) {
            this.key = key;
            this.onGranted = onGranted;
        }

        /** Gives the permit back, or withdraws the request for it. Further calls do nothing. */
        public void release() {
            Permit next = remove(this);
            if (next != null) {
                next.onGranted.accept(next);
            }
        }
    }
}
