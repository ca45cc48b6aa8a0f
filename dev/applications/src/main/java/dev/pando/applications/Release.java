package dev.pando.applications;

/**
 * A release of the ledger. The new one has version 1, which adds the command {@link Request.Settle}.
 * Its results also have a currency.
 */
enum Release {
    OLD,
    NEW
}
