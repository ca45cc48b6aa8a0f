/**
 * The invariants checked at every step, one per class: those of figure 3.2 of the Raft dissertation, and more. Section
 * and figure numbers in this package refer to that dissertation.
 */
@NullMarked
package dev.pando.testkit.invariant;

import org.jspecify.annotations.NullMarked;
