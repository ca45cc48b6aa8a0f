/**
 * The {@linkplain Request requests} that clients, hosts and the controller send to the hosts of a fleet, and the
 * responses. {@link dev.pando.host.fleet.metadata} defines the basic terms. In addition:
 *
 * <ul>
 *   <li>A <em>standalone</em> host belongs to no fleet.
 *   <li>A host's <em>neighbours</em> are the other hosts that it knows of.
 *   <li>A <em>fence</em> is a stored mark that keeps a replica, or all replicas of a host, from running.
 *   <li>A host's <em>trash</em> keeps the files of deleted replicas for a while, in case the deletion was wrong.
 *   <li>A <em>contested</em> name has, or has had, more than one candidate for its owner.
 * </ul>
 */
@NullMarked
package dev.pando.host.fleet.protocol;

import org.jspecify.annotations.NullMarked;
