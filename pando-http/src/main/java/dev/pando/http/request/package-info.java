/**
 * One request: the route that it matches, its headers and body, its timeout, and its response. Start with
 * {@link dev.pando.http.request.Exchange}.
 */
@NullMarked
package dev.pando.http.request;

import org.jspecify.annotations.NullMarked;
