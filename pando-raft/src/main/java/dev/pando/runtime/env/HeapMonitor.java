package dev.pando.runtime.env;

import dev.pando.internal.limit.HeapLimit;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Warns before the state machines of a process exhaust its heap, and estimates the heap that they need. A process may
 * exit at its first {@link OutOfMemoryError}, so catching that would be too late. Nothing is rejected, because an
 * estimate may be wrong. Thread-safe.
 *
 * <p>The size of a state is unknown during a restore, and for a state machine that reports no usage. While stored data
 * is loaded into a heap that is filling up, the monitor therefore holds a softly referenced reserve. The JVM frees it
 * before it runs out of memory, which is the signal, and leaves enough memory to log the warning.
 */
public final class HeapMonitor {
    private static final int RESERVE_DIVISOR = 16;
    private static final int MAX_RESERVE_BYTES = 64 << 20;
    private static final int RESERVE_CHUNK_BYTES = 64 << 10;

    /** The most heap that one stored byte is assumed to take once it is loaded. */
    private static final int MAX_EXPANSION = 16;

    private final long heapBytes;

    // Guarded by this.
    private final Map<Object, Load> loads = new HashMap<>();
    private long stateBytes;
    private long loadedBytes;
    private long remainingBytes;
    private int expectedMembers;
    private @Nullable SoftReference<byte[][]> reserve;

    /** The heap size that the last warning asked for. */
    private long warnedBytes;

    /**
     * @param stateBytes the heap that a member's state is known to take
     * @param loadedBytes the stored bytes from which that state was built
     * @param remainingBytes the stored bytes that are still to be restored or replayed
     */
    public record Load(long stateBytes, long loadedBytes, long remainingBytes) {}

    HeapMonitor(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /** Announces that a host resumes this many replicas. Those that start later are assumed to be like the first. */
    public synchronized void expect(int replicas) {
        expectedMembers = replicas;
    }

    /** Returns the number of members with state machines. */
    public synchronized int members() {
        return loads.size();
    }

    /** Records a member's progress. Returns the warning to log, if one is due. */
    public synchronized @Nullable String update(Object member, Load load) {
        count(loads.put(member, load), -1);
        count(load, 1);
        boolean isExhausted = isExhausted();
        if (!isExhausted && stateBytes <= heapBytes / HeapLimit.HEADROOM) {
            return null;
        }
        long heldBytes = isExhausted ? Math.max(stateBytes, heapBytes) : stateBytes;
        double expansion = Math.min(MAX_EXPANSION, (double) heldBytes / Math.max(1, loadedBytes));
        int members = Math.max(remainingBytes > 0 ? expectedMembers : 0, loads.size());
        long neededBytes = HeapLimit.neededBytes(
                (long) ((heldBytes + expansion * remainingBytes) * members / loads.size()), members);
        if (neededBytes <= warnedBytes + warnedBytes / 4) {
            return null;
        }
        warnedBytes = neededBytes;
        return "The heap of " + (heapBytes >> 20)
                + " MiB is too small for the state of this process, which may run out of memory. It needs a heap of about "
                + (neededBytes >> 20) + " MiB. Restart it with -Xmx" + (neededBytes >> 20)
                + "m (for the CLI, in PANDO_JVM), or delete data.";
    }

    public synchronized void remove(Object member) {
        count(loads.remove(member), -1);
    }

    private void count(@Nullable Load load, int sign) {
        if (load != null) {
            stateBytes += sign * load.stateBytes;
            loadedBytes += sign * load.loadedBytes;
            remainingBytes += sign * load.remainingBytes;
        }
    }

    private boolean isExhausted() {
        if (remainingBytes == 0) {
            reserve = null;
            return false;
        }
        if (reserve != null && reserve.get() != null) {
            return false;
        }
        long usedBytes =
                Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        if (usedBytes > heapBytes / 4 * 3) {
            return reserve != null; // allocating a reserve now could itself exhaust the heap
        }
        int chunks = (int) Math.min(MAX_RESERVE_BYTES, heapBytes / RESERVE_DIVISOR) / RESERVE_CHUNK_BYTES;
        boolean mayFill = usedBytes + MAX_EXPANSION * remainingBytes > heapBytes / 4 * 3;
        reserve = !mayFill ? null : new SoftReference<>(new byte[chunks][RESERVE_CHUNK_BYTES]);
        return false;
    }
}
