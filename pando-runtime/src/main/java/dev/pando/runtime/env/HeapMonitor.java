package dev.pando.runtime.env;

import dev.pando.internal.limit.HeapLimit;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Warns before the state machines of a process exhaust its heap, and estimates the heap that they need. A process may
 * exit at its first {@link OutOfMemoryError}, so catching that error would be too late. The monitor rejects nothing,
 * because an estimate may be wrong. Each member reports its {@link Load} from its state machine loop. Thread-safe.
 *
 * <p>There are two signs that the heap is too small:
 *
 * <ul>
 *   <li>The reported states take more than half of it.
 *   <li>The JVM has freed the <em>reserve</em>, which is softly referenced memory that the monitor holds while stored
 *       data is being loaded. The JVM frees it before it runs out of memory, which also leaves enough to log the
 *       warning. This sign works where the size of a state is unknown: during a restore, and for a state machine that
 *       reports no usage.
 * </ul>
 */
public final class HeapMonitor {
    private static final int RESERVE_DIVISOR = 16;
    private static final int MAX_RESERVE_BYTES = 64 << 20;
    private static final int RESERVE_CHUNK_BYTES = 64 << 10;

    /** The most heap that one stored byte is assumed to take once it is loaded. */
    private static final int MAX_EXPANSION = 16;

    private static final long MIB = 1 << 20;

    private final long heapBytes;

    // Guarded by this. The three byte counts are sums over all loads.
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
        Load previous = loads.put(member, load);
        subtractFromTotals(previous);
        addToTotals(load);

        boolean isExhausted = maintainReserve();
        boolean hasHeadroom = stateBytes <= heapBytes / HeapLimit.HEADROOM;
        if (!isExhausted && hasHeadroom) {
            return null;
        }
        long neededBytes = estimateNeededBytes(isExhausted);
        boolean hasGrownByAQuarter = neededBytes > warnedBytes + warnedBytes / 4;
        if (!hasGrownByAQuarter) {
            return null;
        }
        warnedBytes = neededBytes;
        long neededMib = neededBytes / MIB;
        return "The heap of " + (heapBytes / MIB)
                + " MiB is too small for the state of this process, which may run out of memory. It needs a heap of about "
                + neededMib + " MiB. Restart it with -Xmx" + neededMib
                + "m (for the CLI, in PANDO_JVM), or delete data.";
    }

    /** Extrapolates from what is loaded so far to the remaining data, and to the members that have yet to start. */
    private long estimateNeededBytes(boolean isExhausted) {
        long heldBytes = isExhausted ? Math.max(stateBytes, heapBytes) : stateBytes;
        double heapPerStoredByte = Math.min(MAX_EXPANSION, (double) heldBytes / Math.max(1, loadedBytes));
        double startedMembersBytes = heldBytes + heapPerStoredByte * remainingBytes;
        int startedMembers = loads.size();
        int allMembers = remainingBytes > 0 ? Math.max(expectedMembers, startedMembers) : startedMembers;
        long allMembersBytes = (long) (startedMembersBytes * allMembers / startedMembers);
        return HeapLimit.neededBytes(allMembersBytes, allMembers);
    }

    public synchronized void remove(Object member) {
        Load last = loads.remove(member);
        subtractFromTotals(last);
    }

    private void addToTotals(Load load) {
        stateBytes += load.stateBytes;
        loadedBytes += load.loadedBytes;
        remainingBytes += load.remainingBytes;
    }

    private void subtractFromTotals(@Nullable Load load) {
        if (load != null) {
            stateBytes -= load.stateBytes;
            loadedBytes -= load.loadedBytes;
            remainingBytes -= load.remainingBytes;
        }
    }

    /**
     * Allocates the reserve if the remaining data may fill the heap, and releases it once all data is loaded.
     *
     * @return whether the heap is exhausted: the JVM has freed the reserve, and the heap is still nearly full
     */
    private boolean maintainReserve() {
        if (remainingBytes == 0) {
            reserve = null;
            return false;
        }
        if (reserve != null && reserve.get() != null) {
            return false;
        }
        long usedBytes =
                Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        long nearlyFullBytes = heapBytes / 4 * 3;
        if (usedBytes > nearlyFullBytes) {
            boolean wasReserveFreed = reserve != null;
            return wasReserveFreed; // allocating a reserve now could itself exhaust the heap
        }
        boolean mayFill = usedBytes + MAX_EXPANSION * remainingBytes > nearlyFullBytes;
        if (mayFill) {
            int reserveBytes = (int) Math.min(MAX_RESERVE_BYTES, heapBytes / RESERVE_DIVISOR);
            reserve = new SoftReference<>(new byte[reserveBytes / RESERVE_CHUNK_BYTES][RESERVE_CHUNK_BYTES]);
        } else {
            reserve = null;
        }
        return false;
    }
}
