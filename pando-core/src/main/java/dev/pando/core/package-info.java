/**
 * The Raft core: a deterministic state machine that takes events and produces a {@link dev.pando.core.Ready}. Section
 * numbers (§) and figures refer to Diego Ongaro's dissertation, <i>Consensus: Bridging Theory and Practice</i>.
 *
 * <p>This package is internal, except for the types that the API and the extension points mention.
 */
@NullMarked
package dev.pando.core;

import org.jspecify.annotations.NullMarked;
