package dev.pando.transport.codec;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Measures a task's heap allocation. */
final class Allocations {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Allocations() {}

    /** The code to measure. */
    interface Task {
        void run() throws Exception;
    }

    /**
     * Returns the bytes that the task allocates, as the minimum of three runs. The first run also pays for class
     * loading and linking.
     */
    static long of(Task task) throws Exception {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            task.run();
            least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }
}
