/** Releases what a state machine still holds for a caller that has closed, restarted or been removed. */
@NullMarked
package dev.pando.runtime.statemachine.cleanup;

import org.jspecify.annotations.NullMarked;
