/** Wraps one instance of an application's state machine, with its contexts and files. */
@NullMarked
package dev.pando.runtime.statemachine.instance;

import org.jspecify.annotations.NullMarked;
