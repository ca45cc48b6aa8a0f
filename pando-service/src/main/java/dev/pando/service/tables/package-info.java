/**
 * The store of a service with tables: its transactions and scans, the building of indexes, and the check that a release
 * can read the stored rows. Internal.
 *
 * <p>To add an operation, prefer a default method of {@code Transaction}. If it needs the encoded rows, implement it in
 * {@code TableReader}, {@code TableWriter} or {@code TableScan}, and test it in {@code TablesTest}. An effect holds
 * rows and not operations, so no protocol level is needed.
 */
@NullMarked
package dev.pando.service.tables;

import org.jspecify.annotations.NullMarked;
