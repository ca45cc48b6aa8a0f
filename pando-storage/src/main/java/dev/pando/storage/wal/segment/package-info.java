/** Tracks the segment files of an open write-ahead log, and reads entries from them. */
@NullMarked
package dev.pando.storage.wal.segment;

import org.jspecify.annotations.NullMarked;
