/** Rewrites corrupt ranges of the log. */
@NullMarked
package dev.pando.storage.wal.repair;

import org.jspecify.annotations.NullMarked;
