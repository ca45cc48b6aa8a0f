/** Appends to the write-ahead log: lays out frames, preallocates and starts new segments, and fsyncs. */
@NullMarked
package dev.pando.storage.wal.write;

import org.jspecify.annotations.NullMarked;
