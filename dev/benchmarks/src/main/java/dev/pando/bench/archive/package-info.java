/** Compares the driver's archive with Litestream on plain SQLite: uploads, the rate of writes, and restores. */
@NullMarked
package dev.pando.bench.archive;

import org.jspecify.annotations.NullMarked;
