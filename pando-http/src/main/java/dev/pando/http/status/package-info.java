/**
 * Fetches a cluster's status, records its events, and encodes both for each caller. Start with
 * {@link dev.pando.http.status.StatusJson}.
 */
@NullMarked
package dev.pando.http.status;

import org.jspecify.annotations.NullMarked;
