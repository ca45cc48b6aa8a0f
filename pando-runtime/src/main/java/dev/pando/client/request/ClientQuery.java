package dev.pando.client.request;

import dev.pando.Consistency;
import dev.pando.MachineType;

/**
 * An encoded query that a client sends to a state machine.
 *
 * @param isTyped whether the query is of the state machine's separate query type, and not of its command type
 * @param isAwaited whether a null result makes the query wait for a change. Its timeout then yields null, not an error
 * @param timeoutNanos the timeout, or {@link Long#MAX_VALUE} for none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ClientQuery(
        MachineType<?, ?> machine,
        byte[] query,
        boolean isTyped,
        Consistency consistency,
        boolean isAwaited,
        long timeoutNanos) {}
