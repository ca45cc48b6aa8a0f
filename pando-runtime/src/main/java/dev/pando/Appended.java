package dev.pando;

/**
 * The position of an appended payload in the log. The entry is committed: it is durable on a majority and is never lost
 * or replaced.
 *
 * @param index the entry's log index
 * @param term the term of the leader that appended the entry
 * @apiNote Application API.
 */
public record Appended(long index, long term) {}
