/**
 * {@code pando sim} and {@code pando explore}: deterministic simulation of clusters under faults, and model checking of
 * the Raft core. {@link dev.pando.lab.sim.Campaign} runs the seeds; the simulator is in {@code pando-testkit}.
 */
@NullMarked
package dev.pando.lab.sim;

import org.jspecify.annotations.NullMarked;
