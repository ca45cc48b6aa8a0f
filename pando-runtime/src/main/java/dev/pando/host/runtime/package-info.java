/**
 * Runs many Raft groups in one process, each as an ordinary member on shared threads, connections and disk. Start with
 * {@code HostRuntime}. The design is in {@code docs/internals/fleets.md}.
 *
 * <ul>
 *   <li>A <em>replica</em> is a host's part of one group: its files, and a <em>member</em> while it runs. Its
 *       <em>view</em> is its published state, which any thread may read.
 *   <li>A <em>launch</em> is one start of a replica's member. Each launch has an id.
 *   <li>The <em>catalog</em> has a durable <em>record</em> for each replica, which tells the host's next start whether
 *       to resume or delete it.
 *   <li>A replica that leaves its group is <em>buried</em>: its files are deleted. Outside a fleet, its record stays as
 *       a <em>tombstone</em>, so that the host does not start a second cluster with that name.
 *   <li><em>Discarding</em> deletes a stopped replica, and <em>purging</em> stops it first. The <em>trash</em> keeps
 *       the files for some days instead.
 *   <li>A host has a limited number of <em>slots</em>, and each replica takes one.
 *   <li>A <em>fenced</em> replica keeps its files but must not run, because its data may be outdated or copied.
 *   <li>A <em>quiescent</em> group is idle, and neither ticks nor sends heartbeats.
 * </ul>
 *
 * <p>{@link dev.pando.host.agent} defines the terms of fleets.
 */
@NullMarked
package dev.pando.host.runtime;

import org.jspecify.annotations.NullMarked;
