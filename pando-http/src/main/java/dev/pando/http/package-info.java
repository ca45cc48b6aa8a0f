/**
 * The HTTP API of a member, for clients in any language. Start it with {@link dev.pando.http.HttpServer}, and see
 * {@code docs/reference/http.md} for the endpoints.
 *
 * <p>Request handling is non-blocking and runs on a small thread pool. A request continues when a call to the member
 * completes, more of its body arrives, or the client has consumed the previous output.
 */
@NullMarked
package dev.pando.http;

import org.jspecify.annotations.NullMarked;
