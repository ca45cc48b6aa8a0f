/**
 * Receives each request from Jetty, checks its origin and its sender's rights, and dispatches it to an endpoint. Start
 * with {@link dev.pando.http.server.Router}.
 */
@NullMarked
package dev.pando.http.server;

import org.jspecify.annotations.NullMarked;
