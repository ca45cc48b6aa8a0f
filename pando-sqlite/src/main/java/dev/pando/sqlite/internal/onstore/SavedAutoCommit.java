package dev.pando.sqlite.internal.onstore;

/**
 * Tracks library code that saves the auto-commit mode, runs a transaction, and restores the mode. Runs on the handler's
 * thread.
 *
 * <p>In an {@code onStore} handler, {@code getAutoCommit()} returns false where plain JDBC returns true. Such code may
 * therefore skip its begin, or end its transaction with {@code setAutoCommit(false)}. This class recognizes that end.
 * It also recognizes a rollback that would undo earlier writes which the caller may have meant to keep.
 */
final class SavedAutoCommit {
    /** Whether the mode was read since the last begin, commit or rollback. */
    private boolean isRead;

    /** The number of nested callers that have yet to restore the mode. */
    private int depth;

    /** Whether such a caller has committed or rolled back, so that it may have returned without restoring. */
    private boolean mayHaveReturned;

    /** Whether {@code setAutoCommit(false)} was taken as a restore, with no {@code setAutoCommit(true)} since. */
    private boolean isRestored;

    /** The uncommitted work outside the open transaction, and inside it. */
    private Work outer = Work.NONE;

    private Work inner = Work.NONE;
    private boolean hasUnclearRollback;

    private enum Work {
        NONE,
        WRITTEN,

        /** The mode was read after a write. If a rollback follows at once, the read was only its precondition. */
        BEFORE_READ,

        /** Another caller's transaction may have begun after a write. */
        UNCLEAR;

        Work advance(Work from, Work to) {
            return this == from ? to : this;
        }
    }

    /** Called when {@code getAutoCommit()} returns false. */
    void read(boolean isOpen) {
        isRead = true;
        if (!isOpen) {
            outer = outer.advance(Work.WRITTEN, Work.BEFORE_READ);
        } else if (mayHaveReturned) {
            inner = inner.advance(Work.WRITTEN, Work.BEFORE_READ);
        }
    }

    /** Called when {@code getAutoCommit()} returns true, or the mode is turned on. */
    void turnedOn() {
        isRead = false;
        depth = 0;
        mayHaveReturned = false;
        isRestored = false;
    }

    /** Notes a {@code setAutoCommit(false)}, and returns whether it restores the mode of the outermost caller. */
    boolean turnedOff(boolean isOpen) {
        boolean isSaved = isRead;
        isRead = false;
        if (!isOpen) {
            depth = isSaved ? 1 : 0;
            mayHaveReturned = false;
            if (isRestored && !isSaved && outer != Work.NONE) {
                inner = Work.UNCLEAR; // the supposed restore may have been the begin
            }
            return false;
        }
        if (depth == 0) {
            return false;
        }
        if (mayHaveReturned && inner != Work.NONE) {
            inner = Work.UNCLEAR;
        }
        if (isSaved) {
            depth++;
        } else if (depth > 1) {
            depth--;
        } else if (inner == Work.NONE) {
            turnedOn();
            isRestored = true;
            return true;
        } else {
            mayHaveReturned = true;
        }
        return false;
    }

    void ranStatement() {
        outer = outer.advance(Work.BEFORE_READ, Work.UNCLEAR);
        inner = inner.advance(Work.BEFORE_READ, Work.UNCLEAR);
    }

    void wrote(boolean isOpen) {
        if (isOpen) {
            inner = inner.advance(Work.NONE, Work.WRITTEN);
        } else {
            outer = outer.advance(Work.NONE, Work.WRITTEN);
        }
    }

    void committed() {
        outer = Work.NONE;
        ended();
    }

    /** Called when the open transaction ends, and its work can still be rolled back. */
    void joined() {
        if (inner != Work.NONE) {
            wrote(/* isOpen= */ false);
        }
        ended();
    }

    void rolledBack(boolean isOpen) {
        Work undone = isOpen ? inner : outer;
        hasUnclearRollback |= undone == Work.UNCLEAR;
        if (!isOpen) {
            outer = Work.NONE;
        }
        ended();
    }

    private void ended() {
        inner = Work.NONE;
        isRead = false;
        mayHaveReturned = depth > 0;
    }

    boolean hasUnclearRollback() {
        return hasUnclearRollback;
    }
}
