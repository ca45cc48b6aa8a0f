/** Shared fuzzing support. Each decoder's fuzz test is in that decoder's package. */
@NullMarked
package dev.pando.fuzz;

import org.jspecify.annotations.NullMarked;
