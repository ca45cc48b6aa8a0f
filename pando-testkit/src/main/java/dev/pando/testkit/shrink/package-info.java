/** Shrinks a failing run so that it is easier to analyse, and builds the command that replays it. */
@NullMarked
package dev.pando.testkit.shrink;

import org.jspecify.annotations.NullMarked;
