/** Creates, restores and closes a member's state machine instances. */
@NullMarked
package dev.pando.runtime.statemachine.lifecycle;

import org.jspecify.annotations.NullMarked;
