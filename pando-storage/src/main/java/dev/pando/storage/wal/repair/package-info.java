/** Finds corrupt ranges of the write-ahead log and rewrites them, from local data or with entries from peers. */
@NullMarked
package dev.pando.storage.wal.repair;

import org.jspecify.annotations.NullMarked;
