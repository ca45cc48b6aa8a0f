package dev.pando.service;

import dev.pando.service.declarations.Declarations;
import java.util.Objects;
import java.util.UUID;

/**
 * Declares a queue of messages for the world outside a service, such as emails. A handler {@linkplain Agenda#send sends}
 * a message, and the leader {@linkplain Handlers#onOutbox delivers} it after the commit. An outbox holds no data itself,
 * so keep it in a constant. Immutable.
 *
 * @param <M> the type of messages
 *
 * @apiNote Application API.
 */
public final class Outbox<M> {
    private static final int DEFAULT_MAX_MESSAGES = 100_000;

    final String name;
    final Class<M> type;
    final int maxMessages;
    final boolean isStrictlyOrdered;

    /** Delivers one message, on a thread of its own. It may block, and is interrupted when the leadership ends. */
    @FunctionalInterface
    public interface Delivery<M> {
        /** @param id the same in each attempt, so that the receiver can recognize a duplicate */
        void deliver(UUID id, M message) throws Exception;
    }

    /** Like {@link Delivery}, with the number of the attempt. */
    @FunctionalInterface
    public interface NumberedDelivery<M> {
        /** @param attempt 1 plus the number of earlier attempts that have thrown. A crash may repeat a number */
        void deliver(UUID id, M message, int attempt) throws Exception;
    }

    private Outbox(String name, Class<M> type, int maxMessages, boolean isStrictlyOrdered) {
        this.isStrictlyOrdered = isStrictlyOrdered;
        this.name = name;
        this.type = type;
        this.maxMessages = maxMessages;
    }

    /**
     * @param name identifies the waiting messages, so it must never change. It follows the rules for a table's name
     * @param type as for the values of a {@link Table}
     */
    public static <M> Outbox<M> of(String name, Class<M> type) {
        Declarations.checkName(Objects.requireNonNull(name, "name"));
        return new Outbox<>(
                name, Objects.requireNonNull(type, "type"), DEFAULT_MAX_MESSAGES, /* isStrictlyOrdered= */ false);
    }

    /** Returns a copy in which this many messages may wait. Default: 100,000. */
    public Outbox<M> maxMessages(int messages) {
        if (messages < 1) {
            throw new IllegalArgumentException(
                    "An outbox must hold at least 1 message, but the limit was " + messages + ".");
        }
        return new Outbox<>(name, type, messages, isStrictlyOrdered);
    }

    /**
     * Returns a copy in which no message overtakes another. If a delivery throws, later messages wait until a retry
     * succeeds or an operator drops that message.
     */
    public Outbox<M> strictlyOrdered() {
        return new Outbox<>(name, type, maxMessages, /* isStrictlyOrdered= */ true);
    }

    @Override
    public String toString() {
        return "outbox '" + name + "'";
    }
}
