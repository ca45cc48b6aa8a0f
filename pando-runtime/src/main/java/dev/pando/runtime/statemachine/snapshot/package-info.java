/** Schedules and writes the snapshots of a member's state machines. */
@NullMarked
package dev.pando.runtime.statemachine.snapshot;

import org.jspecify.annotations.NullMarked;
