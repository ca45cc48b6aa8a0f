/**
 * Responses that stay open: streams of log entries and of a map's changes, with their buffers and memory budgets. Start
 * with {@link dev.pando.http.streams.StreamingResponse}.
 */
@NullMarked
package dev.pando.http.streams;

import org.jspecify.annotations.NullMarked;
