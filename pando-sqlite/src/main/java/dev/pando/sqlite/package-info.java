/** Services that keep their state in SQLite. Start with {@link dev.pando.sqlite.Sqlite}. */
@NullMarked
package dev.pando.sqlite;

import org.jspecify.annotations.NullMarked;
