/** Decides which cluster goes on when a recovered cluster and its predecessor meet. Not used on hosts. */
@NullMarked
package dev.pando.runtime.recovery;

import org.jspecify.annotations.NullMarked;
