/**
 * Verifies, dumps and recovers the data directory of a stopped member (see {@code docs/operations/recovery.md}). The
 * entry point is {@link dev.pando.storage.offline.OfflineDirectory}.
 */
@NullMarked
package dev.pando.storage.offline;

import org.jspecify.annotations.NullMarked;
