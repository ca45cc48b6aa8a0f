/**
 * Strict parsing and encoding of JSON and UTF-8, and the JSON forms of log entries, payloads and transactions. Start
 * with {@link dev.pando.http.json.Json}.
 */
@NullMarked
package dev.pando.http.json;

import org.jspecify.annotations.NullMarked;
