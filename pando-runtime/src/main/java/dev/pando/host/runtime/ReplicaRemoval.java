package dev.pando.host.runtime;

import dev.pando.NotDoneException;
import dev.pando.StorageFailedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.runtime.Replica.Operation;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.local.LocalMember;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.event.Level;

/**
 * Stops a {@link Replica}, and then deletes its files or moves them to the trash. Runs on the replica's loop.
 *
 * <p>Another operation may restart or replace the replica after a caller has decided to remove it. A removal therefore
 * names a {@code launch}, the id of one start of the member, and fails if the member was started again since.
 */
record ReplicaRemoval(
        HostResources host,
        ReplicaTable table,
        String group,
        ReplicaFiles files,
        ReplicaRunner runner,
        EventLoop loop) {
    /** How long a caller waits for a deleted replica to stop, in election timeouts. */
    private static final long PURGE_ELECTIONS = 10;

    /**
     * Deletes a whole group, provided that this replica runs and is its only member.
     *
     * @param record records the deletion in the fleet, after the member has stopped and before its files are deleted
     */
    void delete(Function<ClusterId, CompletableFuture<?>> record, CompletableFuture<Void> result) {
        LocalMember running = runner.member();
        if (running == null) {
            throw new NotDoneException(
                    "Group '" + group + "' cannot be deleted, because its replica on this host is not"
                            + " running. Resume the replica first, or discard it.");
        }
        CompletableFuture<Void> stopped = runner.idle();
        long launch = runner.launchId();
        running.stopIfAlone()
                .whenComplete((isAlone, failure) -> loop.execute(() -> {
                    if (!Boolean.TRUE.equals(isAlone)) {
                        result.completeExceptionally(new NotDoneException("Group '" + group + "' cannot be deleted"
                                + " unless its only member runs on this host. Let the other members leave first."));
                        return;
                    }
                    runner.expectStop(running);
                    runner.failIfBlocked(result);
                    CompletableFuture<?> recorded = stopped.thenCompose(done -> record.apply(running.cluster()));
                    discardAfter(recorded, launch, result);
                }));
    }

    private void discardAfter(CompletableFuture<?> recorded, long launch, CompletableFuture<Void> result) {
        recorded.whenComplete((done, failure) -> {
            if (failure == null) {
                loop.execute(() -> removeStopped(launch, this::discard, result));
            } else {
                result.completeExceptionally(Failures.unchecked(failure));
            }
        });
    }

    /** Stops the replica at once, whatever its group's other members do, and deletes it. */
    void purge(long launch, CompletableFuture<Void> result) {
        stopAndRemove(launch, this::discard, result);
    }

    /** Like {@link #purge}, but keeps the files in the trash. An ephemeral host has none. */
    void trash(long launch, String reason, CompletableFuture<Void> result) {
        if (host.options.isEphemeral()) {
            purge(launch, result);
        } else {
            stopAndRemove(launch, done -> moveToTrash(reason, done), result);
        }
    }

    private void moveToTrash(String reason, CompletableFuture<Void> result) throws IOException {
        runner.checkNotRunning("moved to the trash");
        files.trashAll(reason);
        runner.setCluster(ClusterId.UNKNOWN);
        runner.publishStopped("");
        result.complete(null);
    }

    private void stopAndRemove(long launch, Operation<Void> removal, CompletableFuture<Void> result) {
        if (runner.launchId() != launch) {
            removeStopped(launch, removal, result); // fails, unless the replica is already gone
            return;
        }
        runner.abort();
        long timeoutNanos = PURGE_ELECTIONS * host.options.electionTimeoutMs() * 1_000_000L;
        EventLoop.Timer timeout = loop.schedule(timeoutNanos, () -> result.completeExceptionally(notStopped()));
        runner.idle().thenRun(() -> {
            timeout.cancel();
            removeStopped(launch, removal, result);
        });
    }

    private NotDoneException notStopped() {
        return new NotDoneException("The replica of group '" + group + "' at " + host.address + " has not stopped. "
                + runner.describeDelay() + " Its files are deleted when it stops, or when the host restarts.");
    }

    private void removeStopped(long launch, Operation<Void> removal, CompletableFuture<Void> result) {
        try {
            if (!files.hasReplica()) {
                result.complete(null);
            } else if (runner.launchId() == launch) {
                removal.run(result);
            } else {
                throw new NotDoneException("The replica of group '" + group + "' at " + host.address
                        + " was restarted or replaced after it was listed, so it was not deleted.");
            }
        } catch (IOException e) {
            runner.reportFailure(e);
            result.completeExceptionally(new StorageFailedException(Failures.messageOf(e), e));
        } catch (RuntimeException e) { // another operation came first
            result.completeExceptionally(e);
        }
    }

    /** Deletes the files and the records of a replica that is not running. */
    void discard(CompletableFuture<Void> result) throws IOException {
        if (files.isEmpty()) {
            throw table.unknown(group);
        }
        runner.checkNotRunning("discarded");
        files.deleteAll();
        runner.setCluster(ClusterId.UNKNOWN);
        runner.publishStopped("");
        host.log.logLimited(Level.INFO, "The replica of group '{}' was deleted.", group);
        result.complete(null);
    }
}
