/**
 * A service's handlers, deadlines, jobs and outboxes as its state machine sees them, and the queries of both modes.
 * Internal.
 */
@NullMarked
package dev.pando.service.handlers;

import org.jspecify.annotations.NullMarked;
