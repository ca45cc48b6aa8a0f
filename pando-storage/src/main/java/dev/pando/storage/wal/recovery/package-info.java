/** Crash recovery at start-up. */
@NullMarked
package dev.pando.storage.wal.recovery;

import org.jspecify.annotations.NullMarked;
