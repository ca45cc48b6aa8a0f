/**
 * Turns an operation's goal and a survey of the hosts into the next things to do. Pure and deterministic.
 * {@link dev.pando.host.fleet.metadata} and {@link dev.pando.host.fleet.survey} define the basic terms. In addition:
 *
 * <ul>
 *   <li>A {@link Plan} lists the tasks for one round of an operation. It is never stored.
 *   <li>A {@link Task} changes one group. Each of its <em>steps</em> is a request to one host.
 *   <li>An <em>obstacle</em> is a reason why the goal cannot be reached now, such as too few hosts.
 *   <li>A <em>move</em> adds a read replica on the target host. Once that has caught up, it <em>takes over</em>: one
 *       configuration change promotes it and removes the source.
 * </ul>
 *
 * <p>{@link dev.pando.host.fleet.placement} chooses the hosts.
 */
@NullMarked
package dev.pando.host.fleet.plan;

import org.jspecify.annotations.NullMarked;
