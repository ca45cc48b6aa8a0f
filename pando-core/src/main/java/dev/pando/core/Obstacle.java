package dev.pando.core;

import dev.pando.core.Outcome.Reason;

/**
 * The reason why a request was rejected.
 *
 * @param detail a human-readable explanation
 */
record Obstacle(Reason reason, String detail) {}
