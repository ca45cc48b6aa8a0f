package dev.pando.mutants;

/**
 * The work that each detector may spend on a mutant. Budgets are counts, so results do not depend on the host's speed
 * or load.
 *
 * @param seeds the number of simulation seeds, starting at 1
 * @param states the number of explored states, over all bounds
 * @param seconds the timeout for mutants that make exploration or simulation very slow
 */
record Budget(int seeds, long states, int seconds) {
    static final Budget DEFAULT = new Budget(200, 8_000_000, 600);

    private static final int SHARE = 10;

    /** Returns a tenth of the seeds and states, with the same timeout. */
    Budget share() {
        return new Budget(Math.max(1, seeds / SHARE), Math.max(1, states / SHARE), seconds);
    }
}
