/** Records which state machines are halted, and which entries an operator has skipped. */
@NullMarked
package dev.pando.runtime.statemachine.halt;

import org.jspecify.annotations.NullMarked;
