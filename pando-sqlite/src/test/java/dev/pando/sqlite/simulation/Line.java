package dev.pando.sqlite.simulation;

/**
 * One row of the ledger. Each command, deadline and migration that succeeds adds one.
 *
 * @param position counts from 1
 * @param id the command's id, {@link #DEADLINE} or {@link #MIGRATION}
 * @param nonce differs between any two runs of a handler
 * @param previousNonce the nonce of the last line that the handler saw
 * @param dueMs the pending deadline; 0 for none
 */
record Line(long position, long id, long nonce, long previousNonce, long dueMs) {
    static final long DEADLINE = -1;
    static final long MIGRATION = -2;

    /** Precedes the first line. */
    static final Line START = new Line(0, 0, 0, 0, 0);

    Line next(long nextId, long nextNonce, long nextDueMs) {
        return new Line(position + 1, nextId, nextNonce, nonce, nextDueMs);
    }
}
