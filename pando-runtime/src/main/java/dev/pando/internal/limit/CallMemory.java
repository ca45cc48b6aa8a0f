package dev.pando.internal.limit;

import dev.pando.OverloadedException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits what Pando allocates for the running calls of services, such as the rows that a scan collects. An
 * {@link OutOfMemoryError} strikes any thread and would stop the member, so the call that grows must fail first.
 *
 * <p>Two checks apply. The estimated sizes of all calls must fit a budget. The budget does not know what the
 * application holds, so a large call also watches a {@link HeapReserve}. Thread-safe.
 */
public final class CallMemory {
    public static final CallMemory PROCESS = new CallMemory(Runtime.getRuntime().maxMemory());

    /** A call is checked each time that it has grown by this much. A smaller call costs nothing, and never fails. */
    static final long STEP_BYTES = 64 << 10;

    private final long heapBytes;
    private final HeapReserve reserve;
    private final AtomicLong stateBytes = new AtomicLong();
    private final AtomicLong heldBytes = new AtomicLong();

    public CallMemory(long heapBytes) {
        this(heapBytes, new HeapReserve(heapBytes));
    }

    CallMemory(long heapBytes, HeapReserve reserve) {
        this.heapBytes = heapBytes;
        this.reserve = reserve;
    }

    /** Records that the state on the heap has grown or, if negative, shrunk. */
    public void addState(long bytes) {
        stateBytes.addAndGet(bytes);
    }

    /** Returns the budget: two thirds of the heap that the state leaves free, but at least a sixteenth of the heap. */
    private long limitBytes() {
        return Math.max(heapBytes / 16, (heapBytes - stateBytes.get()) / 3 * 2);
    }

    /** @param remedy a sentence that tells how the call could need less */
    public Share open(String remedy) {
        return new Share(remedy);
    }

    /**
     * One call's part of the budget. One thread uses it, but any thread may close it. Its methods throw
     * {@link OverloadedException} if only other calls stand in the way, and otherwise {@link IllegalStateException}.
     */
    public final class Share implements AutoCloseable {
        private final String remedy;

        // Used only by the call's thread.
        private long allowedBytes = STEP_BYTES;
        private long allocatedBytes;
        private long nextCheckBytes = STEP_BYTES;

        // Guarded by this.
        private long chargedBytes;
        private HeapReserve.@Nullable Watch watch;
        private boolean isClosed;

        private Share(String remedy) {
            this.remedy = remedy;
        }

        /**
         * States that the call holds this much at once. The share keeps the highest such size and not their sum,
         * because a call that reads page by page drops each page.
         */
        public void hold(long bytes) {
            if (bytes > allowedBytes) {
                grow(bytes + STEP_BYTES);
            }
        }

        private synchronized void grow(long bytes) {
            requireOpen();
            long limit = limitBytes();
            long total = heldBytes.addAndGet(bytes - chargedBytes);
            chargedBytes = bytes;
            allowedBytes = bytes;
            if (total <= limit) {
                return;
            }
            releaseBudget(); // at once, so that the calls which grow beside this one can finish
            allowedBytes = STEP_BYTES;
            String budget = mebibytes(limit) + " that the calls in this process may hold together. " + remedy;
            if (bytes > limit) {
                throw new IllegalStateException("The call needs more than the " + budget);
            }
            throw new OverloadedException("Other calls leave this one less than " + mebibytes(bytes) + " of the "
                    + budget + " Or retry later.");
        }

        /** States that the call has received new objects, which it may keep or drop. */
        public void allocated(long bytes) {
            allocatedBytes += bytes;
            if (allocatedBytes >= nextCheckBytes) {
                nextCheckBytes = allocatedBytes + STEP_BYTES;
                checkHeap();
            }
        }

        private synchronized void checkHeap() {
            requireOpen();
            if (watch == null && allocatedBytes >= reserve.bytes() / 2) {
                watch = reserve.tryWatch();
            }
            if (watch == null || !watch.isSpent()) {
                return;
            }
            if (reserve.isHeapMostlyFull()) {
                throw new IllegalStateException("The heap of " + mebibytes(heapBytes) + " ran out after the call had"
                        + " received about " + mebibytes(allocatedBytes) + ". " + remedy);
            }
            watch.close();
            watch = reserve.tryWatch();
        }

        private void requireOpen() {
            if (isClosed) {
                throw new IllegalStateException("The call has ended, so it gets no further memory.");
            }
        }

        private void releaseBudget() {
            if (chargedBytes != 0) {
                heldBytes.addAndGet(-chargedBytes);
                chargedBytes = 0;
            }
        }

        /** Releases the share. Idempotent. */
        @Override
        public synchronized void close() {
            isClosed = true;
            releaseBudget();
            if (watch != null) {
                watch.close();
                watch = null;
            }
        }
    }

    private static String mebibytes(long bytes) {
        return Math.max(1, bytes >> 20) + " MiB";
    }
}
