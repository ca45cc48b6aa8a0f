/** The counter's state machine and commands. */
@NullMarked
package dev.pando.recipes.counter;

import org.jspecify.annotations.NullMarked;
