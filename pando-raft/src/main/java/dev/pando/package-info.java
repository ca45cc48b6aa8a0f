/**
 * Pando's public API. {@link dev.pando.Raft} starts, joins and resumes a {@link dev.pando.Member}.
 * {@link dev.pando.Log} appends and streams entries, and {@link dev.pando.Sync} makes reads linearizable.
 * {@link dev.pando.PandoClient} accesses a cluster from a process that is not a member.
 *
 * <p>Section numbers (§) refer to Diego Ongaro's dissertation, <i>Consensus: Bridging Theory and Practice</i>.
 */
@NullMarked
package dev.pando;

import org.jspecify.annotations.NullMarked;
