/**
 * Simulates the operator of a plain cluster, in which each process runs one member, and checks what the operator's
 * recoveries and mistakes lead to. Everything runs on the simulator's one thread.
 *
 * <p>A <i>recovery</i> turns one surviving member into a cluster with a new id. The new cluster is the <i>successor</i>
 * of the old one, its <i>predecessor</i>. A member that stops because it has met the other cluster is
 * <i>displaced</i>. If the member whose data was recovered, the <i>original</i>, still runs in the predecessor, the two
 * clusters have a <i>conflict</i>, and each is the other's <i>rival</i>. The <i>oracle</i> is the simulator's own
 * record of these events.
 */
@NullMarked
package dev.pando.testkit.recovery;

import org.jspecify.annotations.NullMarked;
