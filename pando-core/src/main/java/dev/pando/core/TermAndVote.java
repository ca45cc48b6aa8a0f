package dev.pando.core;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The current term and vote (figure 3.1), and how much of that state is durable. The member sends no message of a term
 * until {@link #isDurable()}, except for pre-votes.
 */
final class TermAndVote extends ByValue {
    /** The latest term seen and the vote cast in it. The term never decreases; a vote never changes within its term. */
    private HardState current;

    /** The last state requested in a {@link Ready.Persist}; between {@link #durable} and {@link #current}. */
    private HardState requested;

    /** The last state known to be durable. */
    private HardState durable;

    TermAndVote(HardState recovered) {
        this(recovered, recovered, recovered);
    }

    private TermAndVote(HardState current, HardState requested, HardState durable) {
        this.current = current;
        this.requested = requested;
        this.durable = durable;
    }

    TermAndVote copy() {
        return new TermAndVote(current, requested, durable);
    }

    long term() {
        return current.term();
    }

    @Nullable MemberId vote() {
        return current.vote();
    }

    boolean isDurable() {
        return current.equals(durable);
    }

    /** Advances to a later term, with no vote cast. */
    void adopt(long term) {
        if (term <= current.term()) {
            throw new InvariantViolation("Cannot advance to term " + term + ": it is not later than " + current + ".");
        }
        current = new HardState(term, null);
    }

    /** Casts the vote of the current term. Voting for a second candidate violates an invariant. */
    void voteFor(MemberId candidate) {
        MemberId votedFor = current.vote();
        if (votedFor != null && !votedFor.equals(candidate)) {
            throw new InvariantViolation("Attempted a second vote, for " + candidate + ", in " + current + ".");
        }
        current = new HardState(current.term(), candidate);
    }

    boolean hasChanged() {
        return !current.equals(requested);
    }

    /** Returns the state to persist, or null if it has not changed since the last call. */
    @Nullable HardState take() {
        if (!hasChanged()) {
            return null;
        }
        requested = current;
        return current;
    }

    void persisted(HardState state) {
        if (state.term() > requested.term()) {
            throw new InvariantViolation(
                    state + " was reported durable, but the last state requested was " + requested + ".");
        }
        boolean isOlder = state.term() < durable.term() || (state.term() == durable.term() && state.vote() == null);
        if (!isOlder) {
            durable = state;
        }
    }

    @Override
    @Nullable Object[] values() {
        return new @Nullable Object[] {current, requested, durable};
    }
}
