package dev.pando.sqlite.internal.connection;

import java.util.function.BooleanSupplier;

/**
 * Lets another connection take SQLite's write lock between the writer's transactions. SQLite's own locks would not do:
 * a transaction that has read fails at once if it finds the lock taken or the write-ahead log restarted, and that looks
 * like an edit by another program. Thread-safe.
 */
public final class WriteGate {
    /** Whether the writer may have a transaction or a result open. Guarded by this. */
    private boolean isWriterInside;

    WriteGate() {}

    /** Called before the writer begins a transaction. Waits for a running {@link #runIfFree}. */
    synchronized void enter() {
        isWriterInside = true;
    }

    /** Called once the writer has neither a transaction nor an open result. */
    public synchronized void leave() {
        isWriterInside = false;
    }

    /** Runs short work while the writer stays outside. Returns its result, or false if the writer is inside. */
    public synchronized boolean runIfFree(BooleanSupplier work) {
        if (isWriterInside) {
            return false;
        }
        return work.getAsBoolean();
    }
}
