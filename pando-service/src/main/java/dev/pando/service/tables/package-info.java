/**
 * The store of a service with tables: its transactions and scans, the building of indexes, and the check that a release
 * can read the stored rows. Internal.
 */
@NullMarked
package dev.pando.service.tables;

import org.jspecify.annotations.NullMarked;
