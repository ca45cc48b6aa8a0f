/** Checks of what is published. */
@NullMarked
package dev.pando.packages;

import org.jspecify.annotations.NullMarked;
