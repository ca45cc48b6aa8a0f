/**
 * Recipes: ready-made state machines with typed APIs. They are {@link dev.pando.recipes.ReplicatedMap},
 * {@link dev.pando.recipes.ReplicatedCounter}, {@link dev.pando.recipes.ReplicatedLock},
 * {@link dev.pando.recipes.LeaderElection} and {@link dev.pando.recipes.ReplicatedQueue}.
 * {@link dev.pando.recipes.ShardedMap} spreads a map over many groups.
 *
 * <p>Call a recipe's {@code register} method on the options of every member before it starts. Then call {@code of} with
 * a running member or a {@link dev.pando.PandoClient} to get a handle.
 *
 * <p>Blocking methods throw the same exceptions as {@link dev.pando.Machine#submit(Object)} or, for reads,
 * {@link dev.pando.Machine#read(Object)}. The futures of {@code Async} methods fail with the same exceptions. After an
 * {@link dev.pando.OutcomeUnknownException}, the operation may have taken effect or still may, at most once. For any
 * other exception, check {@link dev.pando.RaftException#mayHaveTakenEffect}. A null or malformed argument throws at
 * once.
 *
 * <p>Cancelling a future withdraws its call if the call has not been sent, unless it goes through a
 * {@link dev.pando.ClientSession}. Otherwise it only stops the wait: a lock or item that the call acquires is held
 * until its lease ends, except that {@code acquire} and a {@code take} with a timeout give it back. Methods that
 * release something ({@code unlock}, {@code done}, {@code giveBack}, {@code remove} and {@code close})
 * work on an interrupted thread and preserve its interrupt status.
 *
 * <p>Leases, delays and TTLs are in replicated time ({@link dev.pando.CommandContext#timeMs}), which stops while the
 * cluster has no leader. Keys and leases expire on time even if the cluster is idle.
 * A duration of {@link Long#MAX_VALUE} milliseconds or more never ends.
 */
@NullMarked
package dev.pando.recipes;

import org.jspecify.annotations.NullMarked;
