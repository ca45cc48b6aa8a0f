/**
 * Runs a transactional service in the simulator. {@code TransactionSeedsTest} chooses the mode of each seed.
 * {@code LedgerApplication} connects the service ({@code Ledger}, {@code LedgerHandlers}), its {@code Rollouts} and its
 * {@code Callers} to the simulator. {@code LedgerOracle} checks the results.
 */
package dev.pando.sqlite.simulation;
