package dev.pando.core;

import dev.pando.core.Outcome.Reason;

/**
 * The reason why a membership change cannot be made now, or at all.
 *
 * @param detail a human-readable explanation
 */
record Obstacle(Reason reason, String detail) {}
