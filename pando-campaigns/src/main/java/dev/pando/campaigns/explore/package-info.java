/**
 * A model checker that explores every order of events in a small cluster, breadth-first, using the real Raft core.
 *
 * <p>A <em>world</em> is one state of the whole cluster. To keep worlds small, each distinct member state, message, log
 * and history is interned: it is stored once, and referred to by an int id, which the code calls its <em>number</em>.
 */
@NullMarked
package dev.pando.campaigns.explore;

import org.jspecify.annotations.NullMarked;
