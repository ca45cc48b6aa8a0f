/**
 * The clients' TCP and TLS connections, their limits, and the threads that serve them. Start with
 * {@link dev.pando.http.connection.Connections}.
 */
@NullMarked
package dev.pando.http.connection;

import org.jspecify.annotations.NullMarked;
