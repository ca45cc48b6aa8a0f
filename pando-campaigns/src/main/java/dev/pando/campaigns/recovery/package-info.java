/**
 * Simulates the operator of a plain cluster, in which each process runs one member, and checks what the operator's
 * recoveries and mistakes lead to. Everything runs on the simulator's one thread.
 *
 * <p>A <i>recovery</i> turns one surviving member into a cluster with a new id. The new cluster is the <i>successor</i>
 * of the old one, its <i>predecessor</i>. A member that stops because it has met the other cluster is
 * <i>displaced</i>. If the member whose data was recovered, the <i>original</i>, still runs in the predecessor, the two
 * clusters have a <i>conflict</i>, and each is the other's <i>rival</i>. The <i>oracle</i> is the simulator's own
 * record of these events.
 *
 * <p>{@code ClusterOperator} runs recover, give-up-old, dismiss-alarm, replace, remove, restore, skip and retire. It
 * wipes and rolls back disks, starts a copy beside its original, and swaps addresses. {@code Disasters} and
 * {@code Volumes} describe the situations, and {@code RecoveryOracle} the checks. After a restore of all volumes, the
 * cluster must keep the writes from before the first snapshot and from after the restore.
 *
 * <p>A member may run from a rolled-back disk, or beside a copy of itself. Raft guarantees nothing once a quorum may
 * include such a member, so the oracle then allows that cluster to lose any write. These runs make about eight calls
 * per second, and do not check Raft's invariants.
 */
@NullMarked
package dev.pando.campaigns.recovery;

import org.jspecify.annotations.NullMarked;
