package dev.pando.transport.tcp;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps client connections from using the file descriptors that storage and connections between members need. All
 * members and HTTP servers of a process share one budget, as they share the system's limit. Internal, and thread-safe.
 *
 * <p>Clients get a descriptor only while the reserve stays free: {@value #RESERVE_BASE} descriptors and
 * {@value #RESERVE_PER_MEMBER} more per member, but at most half the limit. The limit and the number of open
 * descriptors are measured, at most once per second, so the application's own files count too.
 */
public final class DescriptorBudget {
    private static final int RESERVE_BASE = 128;
    private static final int RESERVE_PER_MEMBER = 128;
    private static final long MEASURE_INTERVAL_NANOS = 1_000_000_000;
    private static final DescriptorBudget PROCESS = new DescriptorBudget(DescriptorUsage::measure, System::nanoTime);

    private final Supplier<@Nullable DescriptorUsage> measure;
    private final LongSupplier nanoTime;

    // The fields below are guarded by the monitor.
    private long limit = Long.MAX_VALUE;
    private long measuredNanos;
    private int members;

    /** The descriptors that no share held at the last measurement. */
    private long others;

    /** The descriptors that all shares hold. */
    private long held;

    /** The part of {@link #held} that is beyond the shares' guarantees. */
    private long borrowed;

    /** @param measure returns null if the usage is unknown */
    DescriptorBudget(Supplier<@Nullable DescriptorUsage> measure, LongSupplier nanoTime) {
        this.measure = measure;
        this.nanoTime = nanoTime;
        this.measuredNanos = nanoTime.getAsLong() - MEASURE_INTERVAL_NANOS;
    }

    /** Returns this process's budget. */
    public static DescriptorBudget ofProcess() {
        return PROCESS;
    }

    /**
     * Returns a new account for one kind of connection.
     *
     * @param guaranteed how many descriptors it may take from the reserve, however many others hold
     */
    public Share share(int guaranteed) {
        return new Share(guaranteed);
    }

    /** Changes the number of listening members, on which the reserve depends. */
    synchronized void addMembers(int count) {
        members += count;
    }

    /** Explains why a client is refused, and the remedy. */
    public synchronized String exhaustedMessage() {
        return "The process may open " + limit + " files and keeps " + reserve()
                + " of them free for storage and other members: close some clients, or raise the limit on open files"
                + " (ulimit -n, or LimitNOFILE in systemd).";
    }

    private long reserve() {
        return Math.min(RESERVE_BASE + (long) RESERVE_PER_MEMBER * members, limit / 2);
    }

    private long spare() {
        long now = nanoTime.getAsLong();
        if (now - measuredNanos >= MEASURE_INTERVAL_NANOS) {
            measuredNanos = now;
            DescriptorUsage usage = measure.get();
            if (usage != null) {
                limit = usage.limit();
                others = Math.max(0, usage.open() - held);
            }
        }
        return Math.max(0, limit - reserve() - others - borrowed);
    }

    /** The descriptors that one kind of connection holds. */
    public final class Share {
        private final int guaranteed;

        /** Guarded by the budget's monitor. */
        private int count;

        private Share(int guaranteed) {
            this.guaranteed = guaranteed;
        }

        /** Counts the descriptor of an accepted connection, or returns false if the connection must be closed. */
        public boolean tryAcquire() {
            synchronized (DescriptorBudget.this) {
                held++; // first, because a measurement sees the descriptor
                if (count >= guaranteed) {
                    if (spare() == 0) {
                        held--;
                        return false;
                    }
                    borrowed++;
                }
                count++;
                return true;
            }
        }

        /** Returns how many descriptors this share could hold now, including those that it holds. */
        public long capacity() {
            synchronized (DescriptorBudget.this) {
                return Math.max(count, guaranteed) + spare();
            }
        }

        /** Returns a descriptor that {@link #tryAcquire} counted. */
        public void release() {
            synchronized (DescriptorBudget.this) {
                held--;
                count--;
                if (count >= guaranteed) {
                    borrowed--;
                }
            }
        }
    }
}
