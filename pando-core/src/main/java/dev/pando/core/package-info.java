/**
 * The Raft core: a deterministic implementation of the algorithm that takes events and returns the I/O to perform as a
 * {@link dev.pando.core.Ready}. Its stateful classes are confined to the event loop that owns their
 * {@link dev.pando.core.RaftCore}. Section numbers (§) and figures refer to Diego Ongaro's dissertation, <i>Consensus:
 * Bridging Theory and Practice</i>.
 */
@NullMarked
package dev.pando.core;

import org.jspecify.annotations.NullMarked;
