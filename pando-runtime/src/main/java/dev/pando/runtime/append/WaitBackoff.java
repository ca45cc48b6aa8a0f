package dev.pando.runtime.append;

/** Decides how often a leader waits for its callers to return, given how its earlier waits ended. Not thread-safe. */
final class WaitBackoff {
    /** The leader still tries once in 2^9 commits. */
    private static final int MAX_EXPONENT = 9;

    private int exponent;
    private int commitsToSkip;

    /** Counts a commit, and returns whether the leader continues without a wait. */
    boolean skipsNext() {
        if (commitsToSkip == 0) {
            return false;
        }
        commitsToSkip--;
        return true;
    }

    void succeeded() {
        exponent = Math.max(0, exponent - 1);
    }

    /** A failure outweighs a success, because independent callers sometimes arrive in time by chance. */
    void failed() {
        commitsToSkip = (1 << exponent) - 1;
        exponent = Math.min(MAX_EXPONENT, exponent + 3);
    }
}
