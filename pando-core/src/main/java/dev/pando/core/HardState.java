package dev.pando.core;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The term and vote, which must be durable before the member sends a message in that term (figure 3.1).
 *
 * @param term the latest term that the member has seen; never decreases
 * @param vote the candidate it voted for in that term, or null; once cast, never changes within the term
 */
public record HardState(long term, @Nullable MemberId vote) {
    /** The state before the first election. */
    public static final HardState INITIAL = new HardState(0, null);
}
