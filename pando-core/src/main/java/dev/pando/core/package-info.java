/**
 * The Raft core: a deterministic state machine that takes events and produces a {@link dev.pando.core.Ready}. Section
 * numbers (§) and figures refer to Diego Ongaro's dissertation, <i>Consensus: Bridging Theory and Practice</i>.
 *
 * <p>This package is internal. It is exported only for Pando's other modules.
 */
@NullMarked
package dev.pando.core;

import org.jspecify.annotations.NullMarked;
