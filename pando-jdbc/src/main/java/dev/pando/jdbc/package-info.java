/** A JDBC driver for a replicated SQLite database. Start with {@link dev.pando.jdbc.PandoDriver}. */
@NullMarked
package dev.pando.jdbc;

import org.jspecify.annotations.NullMarked;
