/**
 * Simulates an application with defects, and an operator who looks after its cluster. The checks verify that neither
 * can change an acknowledged result, except through a skip or a restore that the operator has asked for.
 *
 * <p>{@code Ledger} is the application's state machine, and {@code Deployment} chooses its defects. {@code Traffic}
 * calls the ledger, {@code AppOperator} triggers the defects and responds to them, and {@code WayOut} repairs the
 * cluster at the end. Everything runs on the simulation's thread.
 *
 * <p>Members and a client make about six calls per second. If all members offer a skip or a postponement as the remedy
 * of a halt, that alone must end the halt.
 *
 * <p>A third of the seeds, and all seeds with a witness, are about rollouts ({@code Deployment}). A correct release may
 * raise the version, add a JSON field, reorder the keys, or change the binary encoding together with the version. In
 * more than half of these seeds, one release is faulty. Until that release, the operator does only what the manual
 * permits. After the faults have ended, the operator rolls out one more release, which is correct or faulty.
 *
 * <p>{@code ResultChecks} and {@code DivergenceChecks} say which losses and wrong results the checks accept. A wrong
 * state may win the comparison if it has reached another member before its detection, or a second member has diverged,
 * or the diverging member starts a new cluster. The checks then allow correct members to halt, and the operator to
 * restore a backup. Each {@code faulty-} mutant takes out one rule, and these seeds find it.
 *
 * <p>{@code FaultyRolloutStops} demands only what the members can compare. Another voter must have computed the right
 * result since its last restore, and must be reachable. The result must be JSON, or both members must declare the same
 * version.
 *
 * <p>These runs have no hosts and no corrupt checkpoints. Their calls never block, so only a write stall makes a member
 * stuck.
 */
@NullMarked
package dev.pando.campaigns.faulty;

import org.jspecify.annotations.NullMarked;
