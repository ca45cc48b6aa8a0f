package dev.pando.mutants;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * How mutants are tried.
 *
 * @param catchers who is asked at all
 * @param askAll whether all of them are asked, also after one has noticed
 * @param lastCatchOnly whether only the check in {@link LastCatches} runs
 * @param budget of each
 */
record RunOptions(Set<Catcher> catchers, boolean askAll, boolean lastCatchOnly, Budget budget) {
    static final RunOptions DEFAULT = new RunOptions(EnumSet.allOf(Catcher.class), false, false, Budget.DEFAULT);

    RunOptions {
        catchers = Collections.unmodifiableSet(EnumSet.copyOf(catchers));
    }

    RunOptions of(Set<Catcher> chosen) {
        return new RunOptions(chosen, askAll, lastCatchOnly, budget);
    }
}
