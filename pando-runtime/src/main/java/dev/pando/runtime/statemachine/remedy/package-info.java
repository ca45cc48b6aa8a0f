/** Lets a failed state machine continue: skips an entry, or replaces a corrupt or diverged state. */
@NullMarked
package dev.pando.runtime.statemachine.remedy;

import org.jspecify.annotations.NullMarked;
