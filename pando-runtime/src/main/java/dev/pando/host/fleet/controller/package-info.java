/**
 * Runs a fleet's operations. Start reading at {@link Controller}. All classes run on the fleet's event loop, so none
 * needs a lock. {@link dev.pando.host.fleet.metadata} defines the basic terms. In addition:
 *
 * <ul>
 *   <li>The <em>controller</em> runs on the leader of the metadata group, for one term. Its {@link Mandate} adds that
 *       term to its commands and steps.
 *   <li>An operation runs in <em>rounds</em>. Each round surveys the hosts, makes a plan, and runs the plan's tasks.
 *   <li>A <em>task</em> changes one group. It consists of <em>steps</em>, each a request to one host.
 *   <li>A group is <em>claimed</em> while an operation has unfinished tasks for it. Other operations leave it alone.
 *   <li>An <em>obstacle</em> is a reason why a goal cannot be reached now, such as too few hosts.
 *   <li>A <em>replacement</em> is an operation that the controller starts itself, to move the replicas off a host that
 *       stays down. None runs during an <em>outage</em>, when many hosts are down at once.
 * </ul>
 *
 * <p>A constant whose name ends in {@code _ELECTIONS} is a duration in election timeouts.
 */
@NullMarked
package dev.pando.host.fleet.controller;

import org.jspecify.annotations.NullMarked;
