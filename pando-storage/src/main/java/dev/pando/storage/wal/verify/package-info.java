/** Read-only integrity checks of the log. */
@NullMarked
package dev.pando.storage.wal.verify;

import org.jspecify.annotations.NullMarked;
