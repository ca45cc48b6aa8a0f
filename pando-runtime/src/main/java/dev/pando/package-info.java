/**
 * Pando's application API. Start with these types.
 *
 * <h2>Run or reach a cluster</h2>
 *
 * <ul>
 *   <li>{@link dev.pando.Raft} starts, joins and resumes members.
 *   <li>{@link dev.pando.RaftOptions} configures a member and registers its state machines.
 *   <li>{@link dev.pando.Member} is a member that runs in this process.
 *   <li>{@link dev.pando.PandoClient} uses a cluster from a process that is not a member.
 * </ul>
 *
 * <h2>Use the log</h2>
 *
 * <ul>
 *   <li>{@link dev.pando.Log} appends payloads, exactly once.
 *   <li>{@link dev.pando.Entry} is a committed entry.
 *   <li>{@link dev.pando.Listener} streams entries in order, from any index.
 * </ul>
 *
 * <h2>Replicate state</h2>
 *
 * <ul>
 *   <li>{@link dev.pando.StateMachine} holds your state and applies commands to it.
 *   <li>{@link dev.pando.MachineType} names a state machine and its codecs.
 *   <li>{@link dev.pando.Codec} converts commands and results to and from bytes.
 *   <li>{@link dev.pando.Machine} submits commands and reads the state.
 *   <li>{@link dev.pando.Consistency} selects how recent a read must be.
 * </ul>
 *
 * <h2>Operate and scale</h2>
 *
 * <ul>
 *   <li>{@link dev.pando.Status} describes a cluster and its members.
 *   <li>{@link dev.pando.RaftException} reports a failure; its subclass says whether the call may have taken effect.
 *   <li>{@link dev.pando.Host} runs many groups in one process.
 * </ul>
 *
 * <h2>Conventions</h2>
 *
 * <p>Each type states its tier. <i>Application API</i> is for every application. An <i>extension point</i> is needed
 * only to supply a log store, a disk or a transport. Public types that this documentation omits are internal.
 *
 * <p>Section numbers (§) refer to Diego Ongaro's dissertation, <i>Consensus: Bridging Theory and Practice</i>.
 */
@NullMarked
package dev.pando;

import org.jspecify.annotations.NullMarked;
