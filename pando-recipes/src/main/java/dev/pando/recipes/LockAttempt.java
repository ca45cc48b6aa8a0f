package dev.pando.recipes;

/**
 * The result of an attempt to acquire a lock.
 *
 * @param acquired whether this attempt acquired the lock
 * @param holder the current holder: the caller if the attempt succeeded, otherwise the existing holder
 * @apiNote Application API.
 */
public record LockAttempt(boolean acquired, LockHolder holder) {}
