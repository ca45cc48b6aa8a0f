/** Enforces the size limit of a recipe's state machine. */
@NullMarked
package dev.pando.recipes.quota;

import org.jspecify.annotations.NullMarked;
