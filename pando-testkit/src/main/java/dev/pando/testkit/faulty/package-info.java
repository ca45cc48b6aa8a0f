/**
 * Simulates an application with defects, and an operator who looks after its cluster. The checks verify that neither
 * can change an acknowledged result, except through a skip or a restore that the operator has asked for.
 *
 * <p>{@code Ledger} is the application's state machine, and {@code Deployment} chooses its defects. {@code Traffic}
 * calls the ledger, {@code AppOperator} triggers the defects and responds to them, and {@code WayOut} repairs the
 * cluster at the end. Everything runs on the simulation's thread.
 */
@NullMarked
package dev.pando.testkit.faulty;

import org.jspecify.annotations.NullMarked;
