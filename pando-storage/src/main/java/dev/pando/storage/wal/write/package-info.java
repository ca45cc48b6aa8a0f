/** Appends to the log, rolls segments and fsyncs. */
@NullMarked
package dev.pando.storage.wal.write;

import org.jspecify.annotations.NullMarked;
