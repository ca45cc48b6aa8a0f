package dev.pando.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Holds what a decoder allocates against the bytes that it was given. */
public final class Allocation {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Buffers of a fixed size, exceptions with their stacks, and what the fuzzer itself notes down. */
    private static final long FIXED_BYTES = 2 << 20;

    private static final long FACTOR = 64;

    private Allocation() {}

    /** What is measured. */
    @FunctionalInterface
    public interface Task {
        void run() throws Exception;
    }

    /**
     * Runs it, and once more if it has allocated too much: the first time loads classes.
     *
     * @throws AssertionError if it allocates out of proportion to its input
     */
    public static void bounded(int inputBytes, Task task) throws Exception {
        long bound = FIXED_BYTES + FACTOR * inputBytes;
        if (allocated(task) > bound) {
            long again = allocated(task);
            if (again > bound) {
                throw new AssertionError(
                        inputBytes + " bytes made it allocate " + again + ", more than " + bound + ".");
            }
        }
    }

    private static long allocated(Task task) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        task.run();
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
