/**
 * The replicated record of a fleet's hosts, groups and operations. {@link MetadataMachine} applies each {@link Command}
 * to the {@link Metadata}, and a host reaches it through {@link MetadataGroup}.
 *
 * <p>Hosts:
 *
 * <ul>
 *   <li>A <em>host</em> is a process that runs replicas of many Raft groups.
 *   <li>A <em>fleet</em> is a set of hosts that share one hidden Raft group, the <em>metadata group</em>. The
 *       <em>controller</em> runs on that group's leader.
 *   <li>A host is <em>enrolled</em> once it has reported all its replicas. Until then it is <em>awaited</em>, and the
 *       fleet creates no group, because that host may have a group of the same name.
 *   <li>A <em>drained</em> host receives no replicas, and is not awaited.
 * </ul>
 *
 * <p>Names:
 *
 * <ul>
 *   <li>A <em>cluster</em> is one Raft history, with a cluster id. A group name normally has one cluster. A recovery or
 *       a restore creates another.
 *   <li>The <em>owner</em> of a name, also called its <em>active</em> cluster, is the cluster that clients may use.
 *       Several owners are a <em>conflict</em>, which an operator resolves.
 *   <li>An <em>orphan</em> is a cluster that does not own its name. Its data is kept, and its replicas are stopped. To
 *       <em>adopt</em> an orphan is to make it the owner.
 *   <li>A <em>binding</em> records a cluster that is being created. The host of its first replica is the
 *       <em>founder</em>. The cluster is then either <em>activated</em>, which makes it the owner, or
 *       <em>abandoned</em>.
 *   <li>A <em>claim</em> asks the fleet to <em>import</em> a cluster that a host has and the metadata lacks.
 *   <li>A <em>tombstone</em> records that a cluster was deleted or abandoned. It is part of the {@link Ledger}.
 * </ul>
 *
 * <p>Changes:
 *
 * <ul>
 *   <li>An <em>operation</em> is a recorded request that the controller works on, such as a drain. Its <em>token</em>
 *       is a negative random number that the caller has chosen.
 *   <li>A <em>rebuild</em> replaces a metadata group that has permanently lost its quorum. It creates a new fleet,
 *       whose <em>predecessor</em> is the old one.
 *   <li>In a <em>merge</em>, one fleet <em>dissolves</em>, which freezes its metadata, and the other <em>absorbs</em>
 *       that metadata.
 * </ul>
 *
 * <p>The metadata does not track which hosts are up, their free space, or changes of leader, so an idle fleet writes
 * nothing. See docs/internals/fleets.md.
 */
@NullMarked
package dev.pando.host.fleet.metadata;

import org.jspecify.annotations.NullMarked;
