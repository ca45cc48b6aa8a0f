/** Recovers the write-ahead log at start-up: finds its segments, and tells a torn write from corruption. */
@NullMarked
package dev.pando.storage.wal.recovery;

import org.jspecify.annotations.NullMarked;
