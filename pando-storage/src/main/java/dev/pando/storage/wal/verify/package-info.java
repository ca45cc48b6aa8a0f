/** Read-only integrity checks of the write-ahead log: in full for a stopped member, by scrubbing for a running one. */
@NullMarked
package dev.pando.storage.wal.verify;

import org.jspecify.annotations.NullMarked;
