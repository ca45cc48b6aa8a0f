/**
 * A host's part in its fleet. Start with {@link dev.pando.host.agent.FleetAgent}, which runs the other classes on one
 * event loop, <em>the fleet's loop</em>. {@code Enrolment} gets the host into a fleet, {@code Reconciler} keeps its
 * replicas and the metadata in agreement, and {@code FleetServer} serves requests. {@code Screening} and
 * {@code CopyDetector} deal with replicas whose data is outdated or copied. The design is in
 * {@code docs/internals/fleets.md}.
 *
 * <h2>Hosts and fleets</h2>
 *
 * <ul>
 *   <li>A <em>fleet</em> is a set of hosts that share a hidden Raft group, the <em>metadata group</em>. Its state, the
 *       <em>metadata</em>, lists the hosts and the groups. Each host has a replica of it: {@code state()} returns the
 *       local state, which may be outdated, and {@code read()} is linearizable.
 *   <li>The <em>controller</em> runs on the metadata group's leader. It sends <em>steps</em> to the hosts, each of
 *       which changes one replica.
 *   <li>A <em>standalone</em> host has no fleet, and is not looking for one. A host <em>enters</em> a fleet by storing
 *       the fleet's id. It is <em>enrolled</em> once the metadata lists it and its replicas, and <em>in service</em>
 *       while it is also in contact with a quorum of the metadata group.
 *   <li>A <em>census</em> asks hosts to describe themselves. A <em>survey</em> also asks for their replicas.
 *   <li>An operator <em>rebuilds</em> a fleet whose metadata group has lost its quorum. The new fleet
 *       <em>succeeds</em> the old one, and two rebuilds of one fleet are <em>siblings</em>. In a merge, one fleet is
 *       <em>dissolved</em>, and the other succeeds it. A fleet's <em>lineage</em> records this history.
 * </ul>
 *
 * <h2>Names and clusters</h2>
 *
 * <ul>
 *   <li>A group has a name, and a Raft <em>cluster</em> has an id. The cluster that serves under a name is the name's
 *       <em>owner</em>. A <em>roster</em> is a cluster's configuration.
 *   <li>A new cluster is first <em>bound</em> to its name. It becomes the owner when it is <em>activated</em>.
 *   <li>An operator <em>recovers</em> a group that has lost its quorum by making a new cluster from one replica. The
 *       new cluster <em>supersedes</em> the old one, its <em>predecessor</em>.
 *   <li>An <em>orphan</em> is a kept cluster that does not own its name. An operator can <em>adopt</em> it, which
 *       makes it the owner. Several owners are a <em>conflict</em>. A cluster's <em>rival</em> is another cluster that
 *       has or claims its name. A group is <em>lost</em> if all its hosts were given up.
 *   <li>A replica's <em>standing</em> is its host's record of whether the cluster is the name's only owner. If it is
 *       not, the replica is <em>fenced</em>: it keeps its files, but does not run. A whole host can be fenced too.
 *   <li>The <em>ledger</em> is the part of the metadata that records recoveries, and a <em>tombstone</em> for each
 *       deleted cluster. A fleet has it from protocol level 4.
 *   <li>A host's <em>trash</em> keeps removed replicas for some days. <em>Purging</em> deletes them at once.
 * </ul>
 *
 * <p>A future of {@code Void} or {@code ?} only signals completion, except that {@code FleetServer.serve} returns a
 * response. A response cannot be null, so a request without a result gets {@code true}.
 */
@NullMarked
package dev.pando.host.agent;

import org.jspecify.annotations.NullMarked;
