/** Open segments, and reads from them. */
@NullMarked
package dev.pando.storage.wal.segment;

import org.jspecify.annotations.NullMarked;
