/** {@code pando sql}: reads statements from a terminal or a script, runs them on a database, and prints the results. */
@NullMarked
package dev.pando.cli.sql;

import org.jspecify.annotations.NullMarked;
