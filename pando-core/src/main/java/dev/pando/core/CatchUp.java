package dev.pando.core;

/**
 * Tracks, on the leader, a learner's catch-up in rounds (§4.2.1). A round ends when the learner has everything that the
 * leader had when the round began. A round no longer than an election timeout shows that the learner is keeping up.
 */
final class CatchUp extends ByValue {
    /** The leader's last index when the round began, 0 before the first. */
    private long targetIndex;

    private int roundTicks;

    /** Whether the last complete round was fast enough and the current one has not yet taken too long. */
    private boolean isCaughtUp;

    CatchUp copy() {
        CatchUp copy = new CatchUp();
        copy.targetIndex = targetIndex;
        copy.roundTicks = roundTicks;
        copy.isCaughtUp = isCaughtUp;
        return copy;
    }

    boolean isCaughtUp() {
        return isCaughtUp;
    }

    void tick(int electionTicks) {
        roundTicks = Math.min(roundTicks + 1, electionTicks + 1);
        if (roundTicks > electionTicks) {
            isCaughtUp = false;
        }
    }

    /** Records that the learner has acknowledged entries up to {@code matchIndex} in this leader's term. */
    void acknowledged(long matchIndex, long lastIndex, int electionTicks) {
        if (targetIndex != 0 && matchIndex < targetIndex) {
            return;
        }
        isCaughtUp = targetIndex != 0 && roundTicks <= electionTicks;
        isCaughtUp |= matchIndex == lastIndex;
        targetIndex = lastIndex;
        roundTicks = 0;
    }

    @Override
    Object[] values() {
        return new Object[] {targetIndex, roundTicks, isCaughtUp};
    }
}
