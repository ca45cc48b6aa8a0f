/**
 * The invariants checked at every step, one per class: those of figure 3.2 of the Raft dissertation, and more. Section
 * and figure numbers in this package refer to that dissertation.
 *
 * <p>These checks look for lost data, so a safeguard that stopped everything would pass them. Every mode therefore also
 * checks {@code NoNeedlessStop}: no member shows an alarm without a cause, and no state machine halts except at a
 * poison command. The check is off once the run has given the application a defect. It also omits a cluster in which
 * the operator has broken Raft's assumptions, by running an earlier or a second copy of a member.
 */
@NullMarked
package dev.pando.testkit.invariant;

import org.jspecify.annotations.NullMarked;
