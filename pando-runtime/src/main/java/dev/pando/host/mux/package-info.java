/**
 * Carries the connections of many Raft groups, as numbered channels, over one link per pair of hosts and per client and
 * host. Start with {@link dev.pando.host.mux.Multiplexer}.
 *
 * <p>Locks are taken in this order: {@code Links}, {@code Link}, {@code LinkChannel}, then any one of the others. None
 * is held while a handler or an acceptor runs.
 */
@NullMarked
package dev.pando.host.mux;

import org.jspecify.annotations.NullMarked;
