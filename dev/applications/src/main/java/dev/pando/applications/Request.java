package dev.pando.applications;

/** A command or query of the ledger. */
public sealed interface Request {
    /** A command that adds an amount to an account, unless the balance would become negative. Zero is rejected. */
    record Post(String account, long amount, String note) implements Request {}

    /** A command that withdraws an account's whole balance. It needs version 1. */
    record Settle(String account) implements Request {}

    /**
     * A query for the totals of the accounts whose names begin with a prefix.
     *
     * @param passes how often the query scans and counts those accounts' postings; a slow query has many passes
     */
    record Audit(String prefix, int passes) implements Request {}
}
