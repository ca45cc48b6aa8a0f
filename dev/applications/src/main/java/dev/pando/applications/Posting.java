package dev.pando.applications;

import java.time.Instant;

/**
 * One row of the ledger.
 *
 * @param index the log index of the command that added the row
 * @param balance the account's balance after this posting
 */
public record Posting(long index, String account, long amount, long balance, Instant at, String note) {}
