/**
 * Simulates the operator of a fleet, who loses hosts, handles disks and runs commands, and checks what clients then
 * read. Start with {@link dev.pando.testkit.disaster.FleetSimulation}. Everything runs on the simulator's one thread.
 *
 * <p>A <i>host</i> is a process that runs replicas of many Raft groups. A <i>fleet</i> is a set of hosts that share a
 * <i>metadata group</i>, whose leader is the <i>controller</i>. A <i>group</i> is a name, and the metadata records
 * which Raft <i>cluster</i> owns that name.
 *
 * <p>A <i>recovery</i> turns one surviving replica into a new cluster, which is the <i>successor</i> of the old one,
 * its <i>predecessor</i>. A <i>rebuild</i> does the same for the metadata group, and so creates a new fleet. The
 * <i>oracle</i> is the simulator's own record of these events, against which responses are checked.
 */
@NullMarked
package dev.pando.testkit.disaster;

import org.jspecify.annotations.NullMarked;
