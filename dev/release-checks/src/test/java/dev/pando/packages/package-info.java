/** Checks of the published artifacts. */
@NullMarked
package dev.pando.packages;

import org.jspecify.annotations.NullMarked;
