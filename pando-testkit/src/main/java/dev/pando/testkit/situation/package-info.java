/**
 * Detects the rare situations that simulation runs must reach to give meaningful coverage.
 *
 * <p>A seed <i>counts</i> if it has at least 30 virtual seconds, 1,000 completed operations, 10 faults of 3 kinds and
 * one change of leader. {@code -Pfull} runs 100 seeds, of which more than 80 must count, and they must reach 25 of the
 * tracked rare situations. A run of 500 or more seeds must reach all of them.
 *
 * <p>With a witness, a run of 500 or more seeds must elect a witness while no running full member has the last
 * committed write. It must also make a leading witness send a snapshot. Each {@code witness-} mutant takes out one
 * rule, and these seeds find it.
 */
@NullMarked
package dev.pando.testkit.situation;

import org.jspecify.annotations.NullMarked;
