package dev.pando.service;

import dev.pando.QuotaExceededException;
import java.time.Instant;
import java.util.List;

/**
 * The work that a transactional service does later: scheduled commands, and the messages of its outboxes. A change to it
 * is part of the handler's transaction. A {@link Transaction} is an agenda, and a SQLite handler gets one from
 * {@code Sqlite.agenda}.
 *
 * @apiNote Application API. Only Pando implements this interface.
 */
public interface Agenda {
    /**
     * A command that has yet to take effect.
     *
     * @param command the command's declared name
     */
    record Scheduled(String id, Instant time, String command) {}

    /**
     * Runs a declared command once the leader's clock reaches a time. It replaces any command with the same id. If its
     * handler throws, even a declared error, the leader retries it. Its result is discarded.
     *
     * <p>The leader retries all failed commands together, so many slow failures can delay a later command.
     *
     * @param id 1 to 256 printable characters
     * @throws IllegalArgumentException if the id is invalid, or the command is not declared, contains a null that is
     *     not marked {@code @Nullable}, or could not be decoded later
     */
    void schedule(String id, Instant time, Command<?> command);

    /** Removes a scheduled command, and returns whether there was one. */
    boolean cancel(String id);

    /** Returns the first scheduled commands whose ids start with a text, in the order of their ids. Queries may call it. */
    List<Scheduled> scheduled(String idPrefix, int limit);

    /**
     * Adds a message, which the leader delivers after the commit.
     *
     * @throws QuotaExceededException if the outbox is full
     * @throws IllegalArgumentException if the handlers lack {@link Handlers#onOutbox} for this outbox, or JSON cannot
     *     hold the message exactly
     */
    <M> void send(Outbox<M> outbox, M message);
}
