/**
 * Verifies, dumps and recovers the data directory of a stopped member (see {@code docs/operations/recovery.md}). The
 * entry point is {@link dev.pando.storage.offline.OfflineDirectory}.
 *
 * <p>This package is internal to Pando, although it is exported. The storage extension points are
 * {@link dev.pando.storage.CustomLogStore}, {@link dev.pando.storage.Disk} and the types in their signatures.
 */
@NullMarked
package dev.pando.storage.offline;

import org.jspecify.annotations.NullMarked;
