/** The text of SQL statements, and the rules that hold for it in both modes. */
@NullMarked
package dev.pando.sqlite.internal.sql;

import org.jspecify.annotations.NullMarked;
