/**
 * Recipes: ready-made state machines with typed APIs. They are {@link dev.pando.recipes.ReplicatedMap},
 * {@link dev.pando.recipes.ReplicatedCounter}, {@link dev.pando.recipes.ReplicatedLock},
 * {@link dev.pando.recipes.LeaderElection} and {@link dev.pando.recipes.ReplicatedQueue}.
 *
 * <p>Call a recipe's {@code register} method on the options of every member before it starts. Then call {@code of} with
 * a running member or a {@link dev.pando.PandoClient} to get a handle.
 *
 * <p>Blocking methods throw the same exceptions as {@link dev.pando.Machine#submit(Object)} or, for reads,
 * {@link dev.pando.Machine#read(Object)}. The futures of {@code Async} methods fail with the same exceptions. After an
 * {@link dev.pando.OutcomeUnknownException}, the operation may have taken effect or still may, at most once. For any
 * other exception, check {@link dev.pando.RaftException#mayHaveTakenEffect}. Cancelling a future only stops the wait.
 *
 * <p>Durations are in milliseconds of replicated time ({@link dev.pando.CommandContext#timeMs}), which stops while the
 * cluster has no leader. A state machine learns the time from its commands, so an expiry takes effect with the next
 * command, and only reads after that command see it.
 */
@NullMarked
package dev.pando.recipes;

import org.jspecify.annotations.NullMarked;
