/** A model checker that explores every order of events in a small cluster, breadth-first, using the real Raft core. */
@NullMarked
package dev.pando.testkit.explore;

import org.jspecify.annotations.NullMarked;
