/** Encodes and decodes the write-ahead log's files: segments, their index files, and the vote file. */
@NullMarked
package dev.pando.storage.wal.format;

import org.jspecify.annotations.NullMarked;
