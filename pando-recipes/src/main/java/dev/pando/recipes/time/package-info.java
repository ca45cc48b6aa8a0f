/** Computes and orders deadlines in replicated time. */
@NullMarked
package dev.pando.recipes.time;

import org.jspecify.annotations.NullMarked;
