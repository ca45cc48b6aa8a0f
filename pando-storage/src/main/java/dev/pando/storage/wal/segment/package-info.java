/** Tracks the log's open segments and reads entries from them. */
@NullMarked
package dev.pando.storage.wal.segment;

import org.jspecify.annotations.NullMarked;
