/**
 * The life of a member's transactions, as a pure state machine. {@link
 * dev.pando.jdbc.internal.transaction.TransactionCore} receives events, and returns the commands to send and the
 * callers to wake. The package has no threads, clocks, I/O or SQL. Times are nanoseconds of a clock that is never
 * negative.
 */
@NullMarked
package dev.pando.jdbc.internal.transaction;

import org.jspecify.annotations.NullMarked;
