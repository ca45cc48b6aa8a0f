package dev.pando.lab.demo;

import java.util.Locale;
import java.util.Random;

/**
 * Specifies which member is killed, and when, in one round of the one-two-one scenario. The round starts with one
 * member (the seed), a second one joins, and then one of the two leaves.
 *
 * @param step the step of the join or leave that triggers the kill
 * @param delayMs the delay between that step and the kill
 * @param isOfSeed true to kill the seed member, false to kill the joiner
 * @param isAbandoned whether the victim's own join or leave, if it has one in progress, is abandoned or continued
 * @param seedLeaves true if the seed member leaves, false if the joiner does
 */
record PlannedKill(Step step, int delayMs, boolean isOfSeed, boolean isAbandoned, boolean seedLeaves) {

    /** The steps of a join or leave that can trigger the kill. */
    enum Step {
        LAUNCHED("the joiner's process was launched", true, 1500),
        ADDED("the joiner was added to the cluster", true, 50),
        VOTER("the joiner became a voter", true, 50),
        JOINED("the joiner reported that it is up", true, 50),
        ASKED("the leave was requested", false, 50),
        REMOVED("the leaving member was removed", false, 50);

        private final String text;
        private final boolean isOfJoin;
        /** Roughly the time until the next step, or a little more. */
        private final int maxDelayMs;

        Step(String text, boolean isOfJoin, int maxDelayMs) {
            this.text = text;
            this.isOfJoin = isOfJoin;
            this.maxDelayMs = maxDelayMs;
        }

        boolean isOfJoin() {
            return isOfJoin;
        }

        /** Describes the event that has just happened at this step. */
        @Override
        public String toString() {
            return text;
        }
    }

    static PlannedKill random(Random random) {
        Step step = Step.values()[random.nextInt(Step.values().length)];
        return new PlannedKill(
                step,
                random.nextInt(step.maxDelayMs),
                random.nextBoolean(),
                random.nextInt(3) == 0,
                random.nextBoolean());
    }

    /** Whether the victim's join is abandoned. */
    boolean abandonsJoin() {
        return isAbandoned && step.isOfJoin && !isOfSeed && step != Step.JOINED;
    }

    /** Whether the victim's leave request is abandoned, so that it must be asked to leave again. */
    boolean abandonsLeave() {
        return isAbandoned && !step.isOfJoin && isOfSeed == seedLeaves;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "the %s leaves; the %s is killed %d ms after %s%s",
                seedLeaves ? "seed" : "joiner",
                isOfSeed ? "seed" : "joiner",
                delayMs,
                step,
                abandonsJoin() || abandonsLeave() ? ", and its membership change is abandoned" : "");
    }
}
