package dev.pando.testkit.plan;

import dev.pando.testkit.FaultKind;

/**
 * A fault in a plan.
 *
 * @param number the zero-based position in time order, by which shrinking omits faults
 * @param atNanos the time of injection, relative to the start of the fault phase
 * @param lastsNanos the duration of a lasting fault; for other kinds, the delay until the target is restored
 * @param seed the seed for the choices made at injection time, such as the target
 */
public record PlannedFault(int number, long atNanos, FaultKind kind, long lastsNanos, long seed) {}
