/** What the fuzz tests have in common; they stand in the packages of what they fuzz. */
@NullMarked
package dev.pando.fuzz;

import org.jspecify.annotations.NullMarked;
