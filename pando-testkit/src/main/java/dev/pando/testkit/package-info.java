/**
 * A deterministic simulator that runs complete members in one thread, on virtual time, from a seed. Start with
 * {@link MachineSimulation} to test a state machine, and otherwise with {@link Simulation}. For ordinary tests on real
 * threads, use {@link TestCluster}.
 */
@NullMarked
package dev.pando.testkit;

import org.jspecify.annotations.NullMarked;
