package dev.pando.jdbc.internal.server;

import dev.pando.OverloadedException;
import dev.pando.internal.limit.CallMemory;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import org.jspecify.annotations.Nullable;

/**
 * Counts what one session holds against the budget of all sessions, so that clients cannot exhaust the heap of the
 * application that runs the member. A request that does not fit fails alone. Runs on the session's thread.
 */
final class SessionMemory {
    private static final String OUT_OF_MEMORY = "53200";
    private static final String REMEDY = "Send and select smaller values, or give the member a larger heap.";

    /** A parameter exists as bytes, and then as a text or in the transaction's changes. */
    private static final int COPIES = 2;

    /** What a transaction keeps of each statement beside its text and values, and of each savepoint. */
    private static final int STEP_BYTES = 200;

    /** A transaction keeps its statements only up to this size. */
    private static final long MAX_HISTORY_BYTES = 32 << 20;

    private final Budgets budgets;
    private final CallMemory work;

    private final Holding request;
    private final Holding history;
    private final Holding savepoints;

    /** Why the request that is being read does not fit; null while it does. */
    private @Nullable SQLException shortage;

    /**
     * What all sessions may hold, which is half of the heap. Neither callers that may only read nor forgotten results can
     * take the memory that a write needs.
     */
    record Budgets(long heapBytes, CallMemory writers, CallMemory readers, CallMemory results) {
        Budgets(long heapBytes) {
            this(heapBytes, limitedTo(heapBytes / 4), limitedTo(heapBytes / 6), limitedTo(heapBytes / 12));
        }

        /** A {@link CallMemory} allows two thirds of its heap. */
        private static CallMemory limitedTo(long bytes) {
            return new CallMemory(bytes / 2 * 3);
        }
    }

    SessionMemory(Budgets budgets, boolean mayWrite) {
        this.budgets = budgets;
        this.work = mayWrite ? budgets.writers : budgets.readers;
        this.request = new Holding(work);
        this.history = new Holding(work);
        this.savepoints = new Holding(work);
    }

    /** One thing that the session holds, whose size only grows until it is released. */
    static final class Holding {
        private final CallMemory budget;
        private CallMemory.@Nullable Share share;
        private long bytes;

        private Holding(CallMemory budget) {
            this.budget = budget;
        }

        void add(long more) throws SQLException {
            if (share == null) {
                share = budget.open(REMEDY);
            }
            bytes += more;
            try {
                share.hold(bytes);
            } catch (IllegalStateException | OverloadedException e) {
                throw new SQLNonTransientException(
                        "The member has too little memory for its clients. " + e.getMessage(), OUT_OF_MEMORY);
            }
        }

        /** Returns false, and holds nothing, if so much does not fit. */
        boolean tryToHold(long total) {
            try {
                add(total);
                return true;
            } catch (SQLException e) {
                release();
                return false;
            }
        }

        void release() {
            if (share != null) {
                share.close();
            }
            share = null;
            bytes = 0;
        }
    }

    Holding forRow() {
        return new Holding(work);
    }

    Holding forOpenResult() {
        return new Holding(budgets.results);
    }

    /** Returns the length of the longest value that a query may copy to the heap. */
    int maxValueBytes() {
        return Math.clamp(budgets.heapBytes / 8, 1, 1_000_000_000);
    }

    /** Returns false if a further field of the request does not fit. {@link #requireRequest} then throws. */
    boolean mayAllocate(long bytes) {
        if (shortage != null) {
            return false;
        }
        try {
            request.add(COPIES * bytes);
            return true;
        } catch (SQLException e) {
            shortage = e;
            return false;
        }
    }

    /** Throws if the request that has been read lacks a field. */
    void requireRequest() throws SQLException {
        if (shortage != null) {
            throw shortage;
        }
    }

    /** Counts the request's statements, which their transaction keeps in order to run them again. */
    void keepRequest(int statements) throws SQLException {
        long bytes = request.bytes / COPIES + (long) statements * STEP_BYTES;
        history.add(Math.min(bytes, MAX_HISTORY_BYTES - history.bytes));
    }

    void endRequest() {
        request.release();
        shortage = null;
    }

    /** Counts a change of the savepoints or settings, which the transaction keeps until its next write. */
    void keepNotice() throws SQLException {
        savepoints.add(STEP_BYTES);
    }

    /** Called after a write, when the transaction has so many savepoints. */
    void forgetNotices(int depth) {
        savepoints.release();
        savepoints.bytes = (long) depth * STEP_BYTES;
    }

    void endTransaction() {
        history.release();
        savepoints.release();
    }
}
