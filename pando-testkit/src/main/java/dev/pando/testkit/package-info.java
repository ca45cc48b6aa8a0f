/**
 * A deterministic simulator that runs complete members in one thread, on virtual time, from a seed. Start with
 * {@link MachineSimulation} to test a state machine, and otherwise with {@link Simulation}.
 */
@NullMarked
package dev.pando.testkit;

import org.jspecify.annotations.NullMarked;
