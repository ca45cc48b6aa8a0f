/**
 * Simulates the operator of a fleet, who loses hosts, handles disks and runs commands, and checks what clients then
 * read. Start with {@link dev.pando.campaigns.disaster.FleetSimulation}. Everything runs on the simulator's one thread.
 *
 * <p>A <i>host</i> is a process that runs replicas of many Raft groups. A <i>fleet</i> is a set of hosts that share a
 * <i>metadata group</i>, whose leader is the <i>controller</i>. A <i>group</i> is a name, and the metadata records
 * which Raft <i>cluster</i> owns that name.
 *
 * <p>A <i>recovery</i> turns one surviving replica into a new cluster, which is the <i>successor</i> of the old one,
 * its <i>predecessor</i>. A <i>rebuild</i> does the same for the metadata group, and so creates a new fleet. The
 * <i>oracle</i> is the simulator's own record of these events, against which responses are checked.
 *
 * <p>The groups have one to three replicas, and serve about four calls per second. In half of the runs, the operator
 * declares something in each recovery: a clone, or that the old hosts are given up, either at once or afterwards.
 *
 * <p>The oracle reads none of Pando's records of recoveries. It accepts a response that lacks an acknowledged write
 * only in these cases:
 *
 * <ul>
 *   <li><b>A confirmed recovery.</b> What may be lost or stale: the writes that the survivor had not stored. What is
 *       still a violation: the new cluster takes the group's name from a cluster that stayed reachable and kept its
 *       quorum. Or it takes the name from a cluster that it was not recovered from.
 *   <li><b>A delete, restore or adopt that may have taken effect.</b> What may be lost or stale: the writes of the
 *       clusters that it gives up, and of their predecessors. What is still a violation: a cluster that was created
 *       after the command loses writes.
 *   <li><b>A replica starts from a copy of its disk.</b> What may be lost or stale: its cluster's writes after the copy
 *       was taken. For the metadata group, the group names that it assigned after that. What is still a violation: a
 *       copy serves while it can reach its running original, the host on which the directory had last served. It may do
 *       so only if both show the alarm, or the operator has run {@code give-up-old} or {@code unfence}.
 *   <li><b>A rebuilt fleet.</b> What may be lost or stale: the group names whose assignment the fleet's first host had
 *       not applied. What is still a violation: the fleet forgets a name that this host knew.
 *   <li><b>An empty host forms a fleet.</b> What may be lost or stale: all group names. What is still a violation: the
 *       host ignores an existing fleet, although that fleet's controller listed the host and could always reach it.
 *   <li><b>A host has not learned that a cluster was replaced.</b> What may be lost or stale: the responses of its old
 *       replicas. What is still a violation: the host still serves them although it can reach the new cluster, or a
 *       metadata group that has reassigned the name. A running host has five seconds to react, and a starting host has
 *       no such allowance. A host that shows the alarm about a copied directory is exempt.
 * </ul>
 *
 * <p>{@code Oracle}, {@code LastCopyCheck}, {@code StopCauses} and {@code LateNews} describe the other checks.
 * {@code LateNews} runs only in a fleet in which no disk was copied or rolled back. Each {@code disaster-} mutant
 * breaks one rule, and these seeds find it. To turn a failing seed into a test, use {@code ScriptedFleet}.
 */
@NullMarked
package dev.pando.campaigns.disaster;

import org.jspecify.annotations.NullMarked;
