/** Connections to SQLite, and the meaning of their errors. */
@NullMarked
package dev.pando.sqlite.internal.connection;

import org.jspecify.annotations.NullMarked;
