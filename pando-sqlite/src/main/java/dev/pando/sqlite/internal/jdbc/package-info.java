/**
 * The JDBC objects that a transactional handler receives. They behave like the driver's, but run everything through a
 * {@link dev.pando.sqlite.internal.jdbc.Backend}. All of them are confined to the handler's thread.
 */
@NullMarked
package dev.pando.sqlite.internal.jdbc;

import org.jspecify.annotations.NullMarked;
