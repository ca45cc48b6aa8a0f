package dev.pando;

/**
 * A term in which this member leads and has applied everything that earlier leaders committed.
 *
 * @param term the term number
 * @param index a committed index that covers all entries of earlier terms. The member's state machines have applied it.
 *     An application that applies a raw log itself must still reach it: see {@link Sync#await(long)}
 * @see Member#onLeadership
 * @apiNote Application API.
 */
public record Leadership(long term, long index) {}
