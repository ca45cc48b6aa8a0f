/** Encodes and decodes snapshot files. */
@NullMarked
package dev.pando.storage.snapshot.format;

import org.jspecify.annotations.NullMarked;
