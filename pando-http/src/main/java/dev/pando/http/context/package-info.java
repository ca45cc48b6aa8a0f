/**
 * What an endpoint sees of its server: the member, the settings, and the shared threads and budgets. Start with
 * {@link dev.pando.http.context.ServerContext}.
 */
@NullMarked
package dev.pando.http.context;

import org.jspecify.annotations.NullMarked;
