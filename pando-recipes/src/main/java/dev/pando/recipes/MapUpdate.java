package dev.pando.recipes;

/**
 * The result of a conditional update of a {@link ReplicatedMap}.
 *
 * @param done whether the update was applied
 * @param version the key's version after the call, whether or not the update was applied; 0 if the key is absent
 * @apiNote Application API.
 */
public record MapUpdate(boolean done, long version) {}
