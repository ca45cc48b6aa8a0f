/** Applies committed entries to the application's state machines. Start with {@code StateMachineRunner}. */
@NullMarked
package dev.pando.runtime.statemachine;

import org.jspecify.annotations.NullMarked;
