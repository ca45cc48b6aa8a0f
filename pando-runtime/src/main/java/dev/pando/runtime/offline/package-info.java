/** Recovers and exports the data directories of stopped members and hosts. */
@NullMarked
package dev.pando.runtime.offline;

import org.jspecify.annotations.NullMarked;
