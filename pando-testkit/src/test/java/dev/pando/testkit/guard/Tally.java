package dev.pando.testkit.guard;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Counts the I/O, tasks and allocations of all members together. */
final class Tally {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long syncs;
    long writes;
    long writtenBytes;
    long packets;
    long sentBytes;
    long tasks;
    long wakeUps;

    /** The bytes that the in-memory disks and network have allocated. */
    private long simulatedBytes;

    /** Returns the bytes that this thread has allocated so far. */
    long mark() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    /** Excludes the allocations since the mark, which a real host would not make. */
    void wasSimulatedSince(long mark) {
        simulatedBytes += mark() - mark;
    }

    /** All counts so far, in the order of the table's columns; bytes in KB. */
    double[] soFar() {
        double allocatedBytes = mark() - simulatedBytes;
        return new double[] {
            syncs, writes, writtenBytes / 1e3, packets, sentBytes / 1e3, tasks, wakeUps, allocatedBytes / 1e3
        };
    }
}
