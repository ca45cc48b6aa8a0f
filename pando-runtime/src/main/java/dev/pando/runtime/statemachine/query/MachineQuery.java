package dev.pando.runtime.statemachine.query;

import java.util.OptionalLong;

/**
 * A query for a {@link MachineReader}.
 *
 * @param machine the id of a registered state machine
 * @param isTyped whether the query is of the state machine's separate query type, and not of its command type
 * @param waitUntilNanos the time of the state machine loop until which a null result makes the query wait for a
 *     change; empty if it does not wait
 */
public record MachineQuery<Q>(int machine, boolean isTyped, Q query, OptionalLong waitUntilNanos) {}
