/**
 * Finds out what state a fleet is in. The controller plans from the result, and a client turns it into a listing.
 * {@link dev.pando.host.fleet.metadata} defines the basic terms. The work has three stages:
 *
 * <ul>
 *   <li>A {@link Census} finds the hosts that respond.
 *   <li>A {@link Survey} merges each host's <em>reports</em> of its replicas with the <em>directory</em>, the fleet's
 *       record of its groups.
 *   <li>A {@link Diagnosis} lists the <em>troubles</em>, which need an operator's attention. Each has
 *       <em>remedies</em>, the commands that may resolve it.
 * </ul>
 *
 * <p>Further terms:
 *
 * <ul>
 *   <li>A <em>roster</em> is the list of a group's members.
 *   <li>A <em>fenced</em> replica or host keeps its files but does not run, because it may not be entitled to serve.
 *   <li>A host is <em>given up</em> if it was removed, or was missing at a rebuild and has not returned.
 *   <li>A group is <em>lost</em> if each replica is missing from its host, or is on a host that was given up.
 *   <li>A <em>surplus</em> replica has no vote and no purpose. An interrupted move can leave one.
 *   <li>A host's <em>trash</em> keeps the files of deleted replicas for a while.
 * </ul>
 */
@NullMarked
package dev.pando.host.fleet.survey;

import org.jspecify.annotations.NullMarked;
