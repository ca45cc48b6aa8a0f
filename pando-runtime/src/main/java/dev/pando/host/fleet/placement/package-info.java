/**
 * Decides on which hosts replicas and leaders go. Pure and deterministic: no I/O, time or hash order.
 *
 * <ul>
 *   <li>A <em>zone</em> is a set of hosts that may fail together, such as a rack.
 *   <li>A <em>map</em> is a sharded map: a key space that is divided over several groups. Each map is balanced by
 *       itself, because one map may be much busier than another.
 *   <li>A host's <em>load</em> is its number of voters, or of leaders. A <em>slot</em> is its capacity for one more
 *       replica.
 *   <li>A <em>drained</em> host must give up all its voters.
 *   <li>A host is <em>prepared</em> for a group if an interrupted move has already copied the group's data there. It is
 *       <em>barred</em> if it cannot take a voter of that group.
 *   <li>A <em>shift</em> is a tentative change inside a planner. A {@link Move} is a part of the planner's result.
 * </ul>
 */
@NullMarked
package dev.pando.host.fleet.placement;

import org.jspecify.annotations.NullMarked;
