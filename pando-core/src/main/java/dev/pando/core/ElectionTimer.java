package dev.pando.core;

/** Counts ticks until the next election (§3.4) and since the last contact from a leader (§4.2.3). */
final class ElectionTimer extends ByValue {
    private final int electionTicks;

    /** Ticks since the timer was started. */
    private int elapsedTicks;

    /**
     * The timeout, chosen randomly at each start between 1.1 and 1.6 times {@link #electionTicks}. A member that timed
     * out earlier would be rejected by members that heard from the leader slightly later, and would have to wait again.
     * A spread of half a timeout is enough to avoid split votes (§9.4).
     */
    private int timeoutTicks;

    /** Ticks since the last contact from a leader, capped at {@code electionTicks}. */
    private int ticksSinceContact;

    /**
     * Starts as if a leader had just been heard from, so the member grants no votes at first: it may have been in
     * contact with a leader just before it stopped.
     */
    ElectionTimer(int electionTicks, SeededRandom random) {
        this.electionTicks = electionTicks;
        recordLeaderContact(random);
    }

    private ElectionTimer(ElectionTimer other) {
        electionTicks = other.electionTicks;
        elapsedTicks = other.elapsedTicks;
        timeoutTicks = other.timeoutTicks;
        ticksSinceContact = other.ticksSinceContact;
    }

    ElectionTimer copy() {
        return new ElectionTimer(this);
    }

    void start(SeededRandom random) {
        elapsedTicks = 0;
        timeoutTicks = electionTicks + electionTicks / 10 + random.next((electionTicks + 1) / 2);
    }

    void tick() {
        elapsedTicks++;
        ticksSinceContact = Math.min(ticksSinceContact + 1, electionTicks);
    }

    boolean isExpired() {
        return elapsedTicks >= timeoutTicks;
    }

    void recordLeaderContact(SeededRandom random) {
        ticksSinceContact = 0;
        start(random);
    }

    /** Ends leader stickiness: there is no longer a leader to protect from elections. */
    void forgetLeader() {
        ticksSinceContact = electionTicks;
    }

    /** Whether a leader was heard from within the minimum election timeout. */
    boolean hasRecentLeaderContact() {
        return ticksSinceContact < electionTicks;
    }

    @Override
    Object[] values() {
        return new Object[] {electionTicks, elapsedTicks, timeoutTicks, ticksSinceContact};
    }
}
