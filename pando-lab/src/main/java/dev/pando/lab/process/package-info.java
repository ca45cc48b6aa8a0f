/**
 * Runs members as child processes, for commands that start a whole cluster. A {@link dev.pando.lab.process.Cluster}
 * manages one {@link dev.pando.lab.process.MemberProcess} per member, each at a
 * {@link dev.pando.lab.process.MemberPlacement}. A {@link dev.pando.lab.process.HostCluster} does the same for
 * the hosts of a sharded map.
 */
@NullMarked
package dev.pando.lab.process;

import org.jspecify.annotations.NullMarked;
