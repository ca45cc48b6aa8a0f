package dev.pando.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Checks that a decoder's allocation is proportional to its input. */
public final class Allocation {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Allows for fixed-size buffers, stack traces and the fuzzer's own bookkeeping. */
    private static final long FIXED_BYTES = 2 << 20;

    private static final long FACTOR = 64;

    private Allocation() {}

    /** The code to measure. */
    @FunctionalInterface
    public interface Task {
        void run() throws Exception;
    }

    /**
     * Runs the task, and retries once if it exceeds the bound, because the first run loads classes.
     *
     * @throws AssertionError if the retry exceeds the bound too
     */
    public static void bounded(int inputBytes, Task task) throws Exception {
        long bound = FIXED_BYTES + FACTOR * inputBytes;
        if (allocated(task) > bound) {
            long again = allocated(task);
            if (again > bound) {
                throw new AssertionError(
                        inputBytes + " input bytes caused an allocation of " + again + ", more than " + bound + ".");
            }
        }
    }

    private static long allocated(Task task) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        task.run();
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
