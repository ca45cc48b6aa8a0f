/** Runs the application's state machines. */
@NullMarked
package dev.pando.runtime.statemachine;

import org.jspecify.annotations.NullMarked;
