/** Encodes and decodes the log's files. */
@NullMarked
package dev.pando.storage.wal.format;

import org.jspecify.annotations.NullMarked;
