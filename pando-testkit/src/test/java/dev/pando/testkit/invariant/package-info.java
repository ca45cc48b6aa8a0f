/** Tests that the invariants detect violations. */
@NullMarked
package dev.pando.testkit.invariant;

import org.jspecify.annotations.NullMarked;
