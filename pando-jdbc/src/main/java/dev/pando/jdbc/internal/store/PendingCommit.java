package dev.pando.jdbc.internal.store;

import java.util.concurrent.CompletableFuture;

/**
 * A commit that this member has sent, and on which its next transactions may build before it is durable.
 *
 * @param workNanos how long its statements have taken
 * @param isAccepted completes with the leader's decision, once this member has applied it
 */
public record PendingCommit(DriverService.Commit commit, long workNanos, CompletableFuture<Boolean> isAccepted) {}
