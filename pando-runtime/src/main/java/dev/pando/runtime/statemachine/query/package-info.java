/** Runs queries on a member's state machines. */
@NullMarked
package dev.pando.runtime.statemachine.query;

import org.jspecify.annotations.NullMarked;
